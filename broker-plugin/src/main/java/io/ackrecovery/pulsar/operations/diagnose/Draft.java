package io.ackrecovery.pulsar.operations.diagnose;

import com.google.common.collect.Iterables;
import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import io.ackrecovery.store.internal.Plural;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A finding while it is written: its effect on users, its cause, its steps and its link. Times are milliseconds since 1970. Not thread-safe. */
final class Draft {

    private static final int MAX_NAMED = 10;
    private static final String END_UNKNOWN = "It is not known whether this ends by itself.";
    private static final Pattern NUMBER = Pattern.compile("\\{([^|}]+)\\|([^}]+)}");

    final Cause cause;
    final Set<String> suspects = new HashSet<>();

    /** The steps that give up entries. They are printed only where {@link WayOut} puts them. */
    final Set<Advice.Step> skips = new LinkedHashSet<>();

    private final String summary;
    private final Set<String> topics = new LinkedHashSet<>();
    private final List<Paragraph> details = new ArrayList<>();
    private final List<CopyFacts> ledgers = new ArrayList<>();
    private final Set<Diagnosis.Step> steps = new LinkedHashSet<>();
    private final Set<Diagnosis.Step> inherited = new HashSet<>();
    private String effect;
    private String section;
    private @Nullable String affected;
    private @Nullable String subscription;
    private @Nullable String transaction;
    private @Nullable Long since;
    private @Nullable Long entries;
    private @Nullable Boolean endsByItself;
    private @Nullable Long endsAt;
    private @Nullable Integer inCluster;
    private @Nullable Long unacknowledged;
    private String end = END_UNKNOWN;

    /** @param summary the cause, as a sentence */
    Draft(Cause cause, String summary) {
        this.cause = cause;
        this.summary = summary;
        effect = cause.effect;
        section = cause.section;
    }

    /** Replaces {@link Cause#effect}. */
    Draft effect(String sentence) {
        effect = sentence;
        return this;
    }

    /** Names what the effect concerns, if the topic and the subscription do not. */
    Draft affects(String name) {
        affected = name;
        return this;
    }

    /** Replaces {@link Cause#section}. */
    Draft section(String link) {
        section = link;
        return this;
    }

    /** Adds a partition with the entries that wait there. */
    Draft in(String topic, @Nullable Long waiting) {
        topics.add(topic);
        if (waiting != null) {
            entries = Objects.requireNonNullElse(entries, 0L) + waiting;
        }
        return this;
    }

    /** Marks the finding as one about the Pulsar cluster, with the number of affected logs, brokers or the like. */
    Draft inCluster(int count) {
        inCluster = count;
        return this;
    }

    Draft subscription(@Nullable String name) {
        subscription = name;
        return this;
    }

    Draft transaction(TxnId id) {
        transaction = id.toString();
        return this;
    }

    Draft since(@Nullable Long time) {
        since = time;
        return this;
    }

    Draft detail(String sentence) {
        return detail(Paragraph.note(sentence));
    }

    Draft detail(Paragraph paragraph) {
        details.add(paragraph);
        return this;
    }

    Stream<Paragraph> details() {
        return details.stream();
    }

    /** The number is kept apart from the details, because equal details of partitions merge without adding up. */
    Draft unacknowledged(long messages) {
        unacknowledged = Objects.requireNonNullElse(unacknowledged, 0L) + messages;
        return this;
    }

    Draft ends(String when, @Nullable Long at) {
        endsByItself = true;
        endsAt = at;
        end = "This ends by itself " + when + ".";
        return this;
    }

    Draft lasts() {
        endsByItself = false;
        endsAt = null;
        end = "This does not end by itself.";
        return this;
    }

    /** Names the bookies of a ledger, and notes those that a repair needs. */
    Draft copies(@Nullable CopyFacts copies) {
        if (copies != null && !copies.wasDeleted()) {
            suspects.addAll(copies.suspects());
            ledgers.add(copies);
            detail("Bookies of ledger " + copies.ledger() + ": " + list(copies.answers()) + ".");
        }
        return this;
    }

    Draft step(Advice.Step step) {
        if (step.skipsEntries()) {
            skips.add(step);
            return this;
        }
        return step(AdviceViews.step(step));
    }

    Draft step(Diagnosis.Step step) {
        steps.add(step);
        return this;
    }

    Draft steps(Advice advice) {
        advice.steps().forEach(this::step);
        return this;
    }

    /** Appends the finding that causes this one, with its steps. */
    Draft because(Draft deeper) {
        suspects.addAll(deeper.suspects);
        detail(deeper.summary);
        ledgers.addAll(deeper.ledgers);
        details.addAll(deeper.details);
        steps.addAll(deeper.steps);
        skips.addAll(deeper.skips);
        inherited.addAll(deeper.steps);
        section = deeper.section;
        if (!Boolean.FALSE.equals(endsByItself)) {
            endsByItself = deeper.endsByItself;
            end = deeper.end;
        }
        return this;
    }

    /** Takes out the steps for bookies that the evidence does not support. Call this last. */
    Draft checkedAgainst(BookieEvidence ofAll) {
        BookieEvidence evidence = ofAll.narrowedTo(ledgers);
        Diagnosis.Step start = AdviceViews.step(BookieAdvice.START);
        if (steps.contains(start) && !evidence.hasSuspects() && Boolean.TRUE.equals(endsByItself)) {
            endsByItself = null;
            end = END_UNKNOWN;
        }
        for (Set<Diagnosis.Step> each : List.of(steps, inherited)) {
            List<Diagnosis.Step> supported = each.stream()
                    .filter(step -> evidence.hasSuspects() || !step.equals(AdviceViews.step(BookieAdvice.REPAIR)))
                    .flatMap(step ->
                            step.equals(start) ? evidence.toStart().map(AdviceViews::step).stream() : Stream.of(step))
                    .toList();
            each.clear();
            each.addAll(supported);
        }
        return this;
    }

    /** Keeps only the effect and the summary, for a finding about what all tenants share. */
    Draft forTenant() {
        Draft reduced = new Draft(cause, summary)
                .effect(effect)
                .section(section)
                .since(since)
                .step(Advice.toAskAnOperator());
        reduced.inCluster = inCluster;
        reduced.endsByItself = endsByItself;
        reduced.end = end;
        return reduced;
    }

    /** A key that is equal for findings that differ only in their partition. */
    List<Object> key() {
        return List.of(summary, details, steps);
    }

    Draft merge(Draft same) {
        topics.addAll(same.topics);
        skips.addAll(same.skips);
        if (same.unacknowledged != null) {
            unacknowledged(same.unacknowledged);
        }
        if (since == null || (same.since != null && same.since < since)) {
            since = same.since;
        }
        return in(topics.iterator().next(), same.entries);
    }

    /**
     * Writes the finding.
     *
     * @param printed the steps of earlier findings; the steps of this finding are added
     * @param repair replaces {@link BookieAdvice#REPAIR}. It is a preview, so each finding may repeat it
     */
    Diagnosis.Finding finish(String asked, long now, Set<Diagnosis.Step> printed, Advice.Step repair) {
        List<Paragraph> paragraphs = paragraphs(asked, now);
        int count = inCluster == null ? topics.size() : inCluster;
        return new Diagnosis.Finding(
                TermNames.of(cause),
                List.copyOf(topics),
                subscription,
                transaction,
                NUMBER.matcher(effect).replaceAll(count == 1 ? "$1" : "$2").replace("{}", affected(asked)),
                Stream.concat(paragraphs.stream().map(Paragraph::text), Stream.of(Advice.more(section)))
                        .toList(),
                since == null ? null : time(since),
                entries,
                endsByItself,
                endsAt == null ? null : time(endsAt),
                newSteps(printed).stream()
                        .map(step ->
                                step.equals(AdviceViews.step(BookieAdvice.REPAIR)) ? AdviceViews.step(repair) : step)
                        .toList(),
                inCluster == null ? "topic" : "cluster",
                count,
                summary,
                paragraphs,
                section);
    }

    private List<Paragraph> paragraphs(String asked, long now) {
        List<Paragraph> lines = new ArrayList<>(List.of(Paragraph.note("Cause: " + summary)));
        String prefix = asked + "-partition-";
        List<String> partitions = topics.stream()
                .filter(topic -> inCluster == null && topic.startsWith(prefix))
                .map(topic -> topic.substring(prefix.length()))
                .toList();
        if (!partitions.isEmpty()) {
            lines.add(Paragraph.note(
                    (partitions.size() == 1 ? "In partition " : "In partitions ") + list(partitions) + "."));
        }
        lines.addAll(details);
        if (unacknowledged != null) {
            lines.add(Paragraph.note(
                    "Its consumers have not acknowledged " + count(unacknowledged, "message.", "messages.")));
        }
        String extent = (since == null ? "" : "Since " + time(since) + ", for " + span(now - since) + ". ")
                + (entries == null
                        ? ""
                        : "Waiting: up to " + count(entries, "message or batch", "messages or batches") + ".");
        if (!extent.isEmpty()) {
            lines.add(Paragraph.note(extent.strip()));
        }
        if (inCluster == null || endsByItself != null) {
            lines.add(Paragraph.note(end));
        }
        return List.copyOf(lines);
    }

    private String affected(String asked) {
        if (inCluster == null) {
            return Advice.nameOf(topics.size() == 1 ? topics.iterator().next() : asked, subscription);
        }
        if (affected != null) {
            return affected;
        }
        return topics.stream()
                .findFirst()
                .map(first -> Advice.nameOf(first, null) + (topics.size() > 1 ? " and other topics" : ""))
                .orElse("some topics");
    }

    /** A command that is pasted a second time fails, or does harm. */
    private List<Diagnosis.Step> newSteps(Set<Diagnosis.Step> printed) {
        List<Diagnosis.Step> own = new ArrayList<>(steps);
        Predicate<Diagnosis.Step> isRepeated =
                step -> printed.contains(step) && (step.command() != null || inherited.contains(step));
        int first = Iterables.indexOf(own, isRepeated::test);
        if (own.removeIf(isRepeated)) {
            // A retry must not seem to follow the skips.
            own.add(skips.isEmpty() ? own.size() : first, AdviceViews.REFERENCE);
        }
        printed.addAll(steps);
        return List.copyOf(own);
    }

    static String list(List<String> names) {
        return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }

    static String count(long number, String one, String many) {
        return Plural.count(number, one, many);
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** The duration is never negative, although the clocks of brokers and clients differ. */
    static String span(long millis) {
        Duration span = Duration.ofMillis(Math.max(0, millis));
        if (span.toHours() > 0) {
            return span.toHours() + " h " + span.toMinutesPart() + " min";
        }
        return (span.toMinutes() > 0 ? span.toMinutes() + " min " : "") + span.toSecondsPart() + " s";
    }
}
