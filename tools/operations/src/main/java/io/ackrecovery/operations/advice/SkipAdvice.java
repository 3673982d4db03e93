package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.advice.Advice.Log;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.store.internal.CleanUp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of {@link Advice} that puts the skips of an incident in order, between the steps that keep and release its
 * inputs.
 *
 * <p>A subscription keeps the inputs, because a retention policy would overwrite the operator's own. It also needs no
 * topic policies, and can be created while a recovery of its topic is stopped.
 */
public final class SkipAdvice {

    /**
     * Topics come first, because the skip of a stopped subscription reloads its topic, after which unavailable entries
     * cannot be skipped for some attempts. Coordinators come last, so that clients with transactions start, and
     * transactions end, only when their participants are ready.
     */
    public static final List<LogKind> ORDER =
            List.of(LogKind.TRANSACTION_BUFFER, LogKind.PENDING_ACKS, LogKind.COORDINATOR);

    /** Takes the place of the skips that a later finding has. */
    public static final Step BELOW = Step.of(
            "If the data is gone for good, skip it. A finding below has the skips of all logs, in a safe order.");

    public static final String READ_FIRST = "A skip cannot be undone. Read these cautions before the first one.";

    /** For more logs than a diagnosis lists, if some of them may need a repair instead. */
    public static final Step FOR_THE_REST =
            Step.of("The steps cover only some of these logs. Diagnose again for the others.");

    private static final String SUBSCRIPTION = "ack-recovery-keep";
    private static final String ANY_TOPIC = "TOPIC";

    private static final String TRIMMED =
            "Before a skip, keep the inputs from which you can produce lost results again: afterwards, Pulsar can trim"
                    + " them within seconds.";

    private static final String COST =
            "This subscription keeps them as backlog: they can still expire, and a backlog quota can block producers.";

    private static final String RELEASE =
            "Only when you have produced the lost results again, or need not, let Pulsar trim the inputs";

    private static final Step AFTERWARDS =
            Step.of("Then diagnose again. A second loss stops a recovery once more, and transactions can be in doubt.");

    /** For a preview, which does not know the inputs. */
    public static final String KEEP_INPUTS = TRIMMED + forEachInput();

    private SkipAdvice() {}

    private static String forEachInput() {
        return " For each input topic, run " + quoted(keep(ANY_TOPIC)) + ". " + COST;
    }

    /** For a loss that a load has passed without a skip. */
    public static Step toKeepAfterLoss() {
        return Step.of("At once, keep the inputs from which you can produce the lost results again. Without retention,"
                + " Pulsar may have trimmed them already." + forEachInput());
    }

    /** Skips in all stopped logs of one kind, for more logs than a diagnosis lists. */
    public static Step toSkipAll(LogKind kind, CleanUp cleanUp) {
        Step one = Step.toSkip("", Log.unnamed(kind), false, cleanUp);
        return new Step(
                "If no retry can help them, skip the data of all " + plural(kind)
                        + " that are still stopped, for good.",
                one.warnings(),
                "pulsar-admin ack-recovery skip --all-stopped --all-brokers --kind " + Log.option(kind) + " --yes",
                one.cautions(),
                one.skipped(),
                Action.on(Action.Name.SKIP_ALL, Log.unnamed(kind)));
    }

    private static String plural(LogKind kind) {
        return switch (kind) {
            case PENDING_ACKS -> "subscriptions";
            case TRANSACTION_BUFFER -> "topics";
            case COORDINATOR -> "coordinators";
        };
    }

    /** Steps that {@link Step#skipsEntries}, in the order in which to take them. */
    public static List<Step> sorted(Collection<Step> skips) {
        return skips.stream()
                .distinct()
                .sorted(Comparator.comparing(
                                (Step skip) -> ORDER.indexOf(logOf(skip).kind()))
                        .thenComparing(skip -> !skip.cautions().contains(Caution.SKIP_ONLY_IF_GONE))
                        .thenComparing(skip -> logOf(skip).topic() == null))
                .toList();
    }

    /**
     * The skips with the steps around them.
     *
     * @param skips as {@link #sorted} returns them; at least one
     * @param read the cautions that precede these steps
     */
    public static Advice around(List<Step> skips, Collection<String> read) {
        List<Step> steps = new ArrayList<>(toKeep(skips));
        String previous = "";
        for (Step skip : skips) {
            Log log = logOf(skip);
            List<Caution> unread = skip.cautions().stream()
                    .filter(caution -> !caution.lasts() || !read.contains(caution.line()))
                    .toList();
            steps.add(
                    skip.text().equals(previous)
                            ? new Step(
                                    "The same for " + name(log) + ".",
                                    List.of(),
                                    skip.command(),
                                    List.of(),
                                    log,
                                    skip.runs())
                            : new Step(skip.action(), skip.warnings(), skip.command(), unread, log, skip.runs()));
            previous = skip.text();
        }
        if (skips.size() > 1) {
            steps.add(AFTERWARDS);
        }
        steps.addAll(toRelease(skips));
        return new Advice(steps);
    }

    /** Only the log of a subscription shows that a topic is an input. A lost result can come from any partition. */
    private static List<String> inputs(List<Step> skips) {
        return skips.stream()
                .map(SkipAdvice::logOf)
                .filter(log -> log.kind() == LogKind.PENDING_ACKS)
                .flatMap(log -> Stream.ofNullable(log.topic()))
                .map(TopicNames::withoutPartition)
                .distinct()
                .toList();
    }

    /** The steps that precede these skips. */
    public static List<Step> toKeep(List<Step> skips) {
        List<String> inputs = inputs(skips);
        if (inputs.isEmpty()) {
            return List.of(Step.of(KEEP_INPUTS));
        }
        return forEach(
                inputs,
                TRIMMED + " " + COST + " Do the same for other input topics.",
                "Also keep the messages of this input.",
                SkipAdvice::keep);
    }

    /** Undoes {@link #toKeep}. */
    public static List<Step> toRelease(List<Step> skips) {
        List<String> inputs = inputs(skips);
        return inputs.isEmpty()
                ? List.of(Step.of(RELEASE + ": run " + quoted(release(ANY_TOPIC)) + "."))
                : forEach(inputs, RELEASE + ".", "Only then, also let it trim this input.", SkipAdvice::release);
    }

    private static List<Step> forEach(List<String> inputs, String first, String next, UnaryOperator<String> command) {
        return IntStream.range(0, inputs.size())
                .mapToObj(index -> Step.of(index == 0 ? first : next, command.apply(inputs.get(index))))
                .toList();
    }

    /** Text is not wrapped within quotes, and the whole command is wider than a line. */
    private static String quoted(String command) {
        return "'" + command.substring(command.indexOf(' ') + 1) + "' with pulsar-admin";
    }

    private static String keep(String topic) {
        return AdminCommands.onCursor("topics create-subscription", topic, SUBSCRIPTION, "--messageId earliest");
    }

    private static String release(String topic) {
        return AdminCommands.onTopic("topics unsubscribe --subscription " + SUBSCRIPTION, topic);
    }

    private static String name(Log log) {
        String topic = Objects.requireNonNullElse(log.topic(), "the next log");
        return log.kind() == LogKind.COORDINATOR
                ? "coordinator " + topic.substring(topic.lastIndexOf('-') + 1)
                : Advice.nameOf(topic, log.subscription());
    }

    private static Log logOf(Step skip) {
        return Objects.requireNonNull(skip.skipped());
    }
}
