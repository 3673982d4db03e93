package io.ackrecovery.operations.advice;

import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.hanging.ScalableState;
import io.ackrecovery.operations.hanging.TransactionFacts;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Decision;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of {@link Advice} about the end of a hanging transaction. Transactions with equal facts share one {@link
 * #explanation}, and each has its own {@link #steps}, so that no command decides about another transaction.
 *
 * @param reasonToRelease why a commit does not apply the acknowledgements, as a clause
 */
public record EndAdvice(Ruling ruling, TransactionFacts facts, Optional<String> reasonToRelease, CleanUp cleanUp) {

    /** The released text {@link #unexamined} has these, and the released effect of an end has the others. */
    private static final Set<Caution> ABOUT_ORIGIN = EnumSet.of(Caution.ASK_OTHER_CLUSTER, Caution.LOG_MAY_BE_LOST);

    /** The facts do not show whether the counter has passed the id, or whether the id is out of its reach. */
    private static final String JUMPS = "The coordinator's counter jumps far beyond this id, if it could reach it.";

    public static EndAdvice of(Ruling ruling) {
        return new EndAdvice(ruling, ruling.facts(), ruling.reasonToRelease(), ruling.cleanUp());
    }

    /** The paragraphs to read before any command: the notes, the cautions, and what each offered end does. */
    public List<String> explanation() {
        List<String> paragraphs = new ArrayList<>(notes());
        cautions().forEach(caution -> paragraphs.add(caution.line()));
        List<Decision> ends = ruling.offered();
        paragraphs.add(
                ends.isEmpty()
                        ? "No end is safe now. Without --yes, end-transaction shows what --commit or --abort needs."
                        : String.join(" ", ends.stream().map(this::effectOnData).toList())
                                + (ends.stream().anyMatch(this::announcesJump) ? " " + JUMPS : "")
                                + " An end cannot be undone.");
        return List.copyOf(paragraphs);
    }

    /** @param commands those of {@link Ruling#commands} */
    public List<Step> steps(String transaction, List<String> commands) {
        List<Decision> ends = ruling.offered();
        return IntStream.range(0, commands.size())
                .mapToObj(index -> Step.of(action(ends.get(index)), commands.get(index))
                        .running(Action.toEnd(transaction, ends.get(index) == COMMIT)))
                .toList();
    }

    /** When to choose this end. */
    public String action(Decision end) {
        if (ruling.idMayBeReused()) {
            return "Usually its own client has sent the open messages after the commit, as the Go client can: then commit"
                    + " them. Check that in the application first.";
        }
        if (ruling.outcome() == Ruling.Outcome.CONFLICT) {
            return "Its records contradict each other, and only this end is allowed. Check in the application first.";
        }
        if (ruling.decision().isPresent()) {
            return end == COMMIT ? "Commit it." : "Abort it.";
        }
        return end == COMMIT
                ? "If you know that it was committed, commit it."
                : "If you know that it was not committed, abort it.";
    }

    /** The cautions of the offered ends. If none is offered, an operator can still force either. */
    public List<Caution> cautions() {
        return cautions(ruling.offered().isEmpty() ? List.of(Decision.values()) : ruling.offered());
    }

    public List<Caution> cautions(List<Decision> ends) {
        return Caution.of(ends.stream().map(this::end).toList());
    }

    private Caution.End end(Decision decision) {
        return new Caution.End(facts, ruling, decision, cleanUp);
    }

    /** Whether this transaction is a reason to stop all transactional clients. */
    public boolean stopsClients() {
        return cautions().stream().anyMatch(Caution::stopsClients);
    }

    /** What can be lost if {@code --accept-loss} allows or changes this end. Empty if it does neither. */
    public Optional<String> costOfAcceptingLoss(Decision end) {
        Ruling.End plain = ruling.end(end);
        Ruling.End forced = ruling.acceptingLoss().end(end);
        if (forced.refusal().isPresent()) {
            return Optional.empty();
        }
        boolean appliesMore = forced.acknowledgements() != plain.acknowledgements() && facts.has(Fact.ACKS_OPEN);
        return joined(Stream.concat(
                plain.refusal().map(overruled -> costOfOverruling(end)).stream(),
                appliesMore
                        ? Stream.of(
                                "Its acknowledgements are applied instead of released. If their results are missing,"
                                        + " those inputs are lost.")
                        : Stream.empty()));
    }

    private String costOfOverruling(Decision end) {
        if (facts.scalable() != ScalableState.NOT_ASSIGNED && !ruling.offers(end)) {
            return "Another transaction with this id may have ended the other way, or may still do so.";
        }
        if (end == COMMIT && facts.has(Fact.MESSAGES_ABORTED, Fact.ACKS_ABORTED)) {
            return "Messages that were aborted stay hidden, and released inputs come again.";
        }
        return ruling.outcome() == Ruling.Outcome.CONFLICT
                ? "The abort hides committed messages."
                : "A log that was not read may show the other end. The transaction is then committed only in part.";
    }

    /** What the tools have not seen, apart from what the command searches by itself. */
    public List<String> notes() {
        boolean isSearchDue = ruling.needsSearch() && !facts.has(Fact.SEARCH_FAILED, Fact.LOSS_ACCEPTED);
        return notes(!isSearchDue);
    }

    private List<String> notes(boolean namesUnsearchedLogs) {
        List<String> notes = new ArrayList<>();
        if (facts.isIncomplete() && namesUnsearchedLogs) {
            notes.add(whyParticipantsAreUnknown()
                    + (facts.has(Fact.SEARCH_FAILED)
                            ? ", and the search could not read all logs."
                            : ", and not all logs were searched."));
        }
        if (facts.has(Fact.ENTRIES_LOST)) {
            notes.add("An examined log has lost entries, which may include messages or markers of this transaction.");
        }
        return List.copyOf(notes);
    }

    private String whyParticipantsAreUnknown() {
        if (facts.is(Fact.IN_DOUBT)) {
            return "Skipped records may have named more participants";
        }
        if (facts.isUnassigned()) {
            return "No coordinator lists its participants";
        }
        return facts.isScalable()
                ? "A scalable coordinator lists no regular topics"
                : "Its coordinator has forgotten its participants";
    }

    /** What this end does, as sentences. */
    public String effect(Decision end) {
        return effectOnData(end) + (announcesJump(end) ? " " + JUMPS : "");
    }

    private String effectOnData(Decision end) {
        return end == COMMIT ? effectOfCommit() : effectOfAbort();
    }

    private boolean announcesJump(Decision end) {
        return end(end).movesCounter();
    }

    /** Only a complete search allows a promise: the command can see more than the tool that has printed it. */
    private String effectOfCommit() {
        String delivers = "A commit delivers its messages, also late ones";
        boolean isFinal = facts.has(Fact.SEARCHED_ALL);
        if (reasonToRelease.isPresent()) {
            if (facts.has(Fact.ACKS_OPEN, Fact.ACKS_LATE)) {
                return delivers + ". Its open acknowledgements are released and their messages come again, because "
                        + reasonToRelease.get() + ".";
            }
            return delivers + (isFinal ? "." : ", and releases any acknowledgement that it finds open.");
        }
        if (isFinal) {
            return delivers + ", and then applies its acknowledgements.";
        }
        if (ruling.afterSearch().reasonToRelease().isPresent()) {
            return delivers + ". Its acknowledgements are released and their messages come again, unless the search"
                    + " finds their results.";
        }
        return delivers + ". Its acknowledgements take effect, unless it finds an abort, a late record or a terminated"
                + " topic: then it releases them.";
    }

    private String effectOfAbort() {
        if (facts.has(Fact.MESSAGES_WITHOUT_ID)) {
            return Advice.ABORT_WITHOUT_ID;
        }
        return facts.isUnassigned() && ruling.offers(COMMIT)
                ? "An abort hides its messages, even confirmed ones, and undoes its acknowledgements."
                : "An abort hides its messages, and releases those that it has acknowledged.";
    }

    /** The section of the manual with the steps and the rarer cases, relative to the release. */
    public String section() {
        if (ruling.idMayBeReused()) {
            return "docs/migrations.md#one-id-for-two-transactions";
        }
        if (facts.scalable() != ScalableState.NOT_ASSIGNED) {
            return "docs/migrations.md#transactions-of-the-pulsar-5-client";
        }
        if (facts.has(Fact.TERMINATED)) {
            return "docs/migrations.md#a-topic-is-terminated";
        }
        if (facts.isUnassigned()) {
            return "docs/migrations.md#ids-from-another-pulsar-cluster";
        }
        return facts.is(Fact.IN_DOUBT) ? "docs/hanging.md#transactions-in-doubt" : "docs/hanging.md#find-and-end-them";
    }

    /**
     * Where the transaction may have participants or a decision that were not examined, and what to do first, as sentences.
     * Programs that know only this text and one of the next two get every caution.
     */
    public Optional<String> unexamined() {
        return joined(Stream.concat(
                cautions().stream().filter(ABOUT_ORIGIN::contains).map(Caution::line), notes(true).stream()));
    }

    /** What this end does, with the cautions that {@link #unexamined} lacks. */
    public String effectWithCautions(Decision end) {
        return joined(Stream.concat(Stream.of(effect(end)), beyondOrigin(cautions(List.of(end)))))
                .orElseThrow();
    }

    /**
     * Whether an offered commit can release acknowledgements, and what an offered end does beyond this transaction. For an
     * output that lacks {@link #effectWithCautions}.
     */
    public Optional<String> warning() {
        boolean jumps = ruling.offered().stream().anyMatch(this::announcesJump);
        boolean mayRelease = ruling.offers(COMMIT)
                && !facts.mayBeRunning()
                && (reasonToRelease.isPresent() || !facts.has(Fact.SEARCHED_ALL));
        Stream<String> effects = Stream.concat(
                mayRelease ? Stream.of(effectOfCommit()) : Stream.empty(), jumps ? Stream.of(JUMPS) : Stream.empty());
        return joined(Stream.concat(effects, beyondOrigin(cautions())));
    }

    private static Stream<String> beyondOrigin(List<Caution> cautions) {
        return cautions.stream().filter(each -> !ABOUT_ORIGIN.contains(each)).map(Caution::line);
    }

    private static Optional<String> joined(Stream<String> sentences) {
        return sentences.reduce((first, second) -> first + " " + second);
    }
}
