package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.text.EndCommands;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/** What successive checks have seen of one transaction. Times are {@link Clocks#monotonic}. Not thread-safe. */
final class TrackedTransaction {

    /** The longest pause between two queries or searches: 8 minutes by default. */
    static final int MAX_INTERVALS = 32;

    /** The {@link #searchAt} of a transaction that waits for its first search. */
    static final long AT_ONCE = Long.MIN_VALUE;

    /** After so many searches in a row with a failed read, a log counts as unreadable. */
    private static final int MAX_FAILED_SEARCHES = 3;

    private static final int MAX_LISTED = 100;

    final TxnID id;
    private final HangingSettings settings;
    private final Clocks clocks;
    private final long firstSeen;
    private Optional<CoordinatorAnswer> coordinatorAnswer = Optional.empty();
    private Optional<HangingKind> kind = Optional.empty();
    private long kindSince;
    private boolean isHanging;
    private boolean isSecondLook;
    private boolean isInDoubt;
    private long answeredAt = Long.MIN_VALUE;
    private TransactionEvidence evidence = TransactionEvidence.of(Set.of());
    private boolean hasEvidence;
    private boolean isSearched;
    private int failedSearches;
    private long searchAt = AT_ONCE;
    private long knownAt;
    private long askAt;
    private int intervals = 1;

    TrackedTransaction(TxnID id, HangingSettings settings, Clocks clocks, long now) {
        this.id = id;
        this.settings = settings;
        this.clocks = clocks;
        firstSeen = now;
        knownAt = now;
        askAt = now;
    }

    boolean isOld(long now) {
        return now - firstSeen >= settings.minAge().toMillis();
    }

    /** Call this at most once per check, with an answer that is newer than the look at topics and subscriptions. */
    void onAnswer(CoordinatorAnswer answer, long now) {
        long wall = clocks.wall();
        Optional<HangingKind> seen = classify(answer, wall);
        answeredAt = now;
        isSecondLook = seen.isPresent() && seen.equals(kind);
        if (!isSecondLook) {
            kindSince = now;
            // Until the search, nothing shows that it is not in doubt.
            evidence = TransactionEvidence.of(answer.facts(true, wall));
            hasEvidence = false;
            failedSearches = 0;
            isSearched = false;
            searchAt = AT_ONCE;
        }
        if (!is(CoordinatorAnswer.NotKnown.class)) {
            knownAt = now;
        }
        isHanging = isSecondLook
                && (answer instanceof CoordinatorAnswer.Forgotten
                        || (answer instanceof CoordinatorAnswer.Here here
                                && here.status() == Status.OPEN
                                && (isInDoubt
                                        || here.timeLeft(wall)
                                                < -settings.minAge().toMillis()))
                        || now - kindSince >= settings.minAge().toMillis());
        kind = seen;
        coordinatorAnswer = Optional.of(answer);
    }

    /** No timeout ends such a transaction, so the check does not wait for one. */
    void onDoubt(boolean inDoubt) {
        isInDoubt = inDoubt;
    }

    private Optional<HangingKind> classify(CoordinatorAnswer answer, long wall) {
        if (answer instanceof CoordinatorAnswer.Here here) {
            return HangingKind.of(Optional.of(here.status()), isInDoubt || !here.isRunning(wall));
        }
        return answer instanceof CoordinatorAnswer.Forgotten
                ? HangingKind.of(Optional.empty(), true)
                : Optional.empty();
    }

    /** The coordinator has not called the transaction forgotten, and would soon say the same again. */
    void postponeQuery(long now) {
        askAt = now + intervals * settings.interval().toMillis();
        intervals = Math.min(2 * intervals, MAX_INTERVALS);
    }

    /** Whether a coordinator in another broker has it, or shows no sign that it does not. */
    boolean isKnownElsewhere() {
        return is(CoordinatorAnswer.Elsewhere.class) || is(CoordinatorAnswer.NotExcluded.class);
    }

    boolean isNotKnown() {
        return is(CoordinatorAnswer.NotKnown.class);
    }

    boolean wasSeenBy(long time) {
        return firstSeen <= time;
    }

    /** Whether a look that began at this time lacks an answer, or the confirmation of one. */
    boolean needsAnswerSince(long time) {
        return !isSettled() && (answeredAt < time || (is(CoordinatorAnswer.Forgotten.class) && !isHanging));
    }

    /** A coordinator never gets back a transaction that it has forgotten, but can assign an id later. */
    boolean isSettled() {
        return isHanging
                && is(CoordinatorAnswer.Forgotten.class)
                && !coordinatorAnswer.orElseThrow().isUnassigned();
    }

    /** Whether the transaction has been ending at two checks, but not for long enough to hang. */
    boolean isSlow() {
        return isSecondLook && !isHanging;
    }

    long askAt() {
        return askAt;
    }

    Optional<CoordinatorAnswer> coordinatorAnswer() {
        return coordinatorAnswer;
    }

    boolean is(Class<? extends CoordinatorAnswer> answer) {
        return coordinatorAnswer.filter(answer::isInstance).isPresent();
    }

    boolean isHanging() {
        return isHanging;
    }

    /** When the next search for evidence is due. */
    long searchAt() {
        return searchAt;
    }

    /** Empty until its logs were searched. The state of the participants changes more often than the markers. */
    Optional<TransactionEvidence> searched() {
        return isSearched && !is(CoordinatorAnswer.Forgotten.class) && !mayStillBeDecided()
                ? Optional.of(evidence)
                : Optional.empty();
    }

    /** Whether any search has had a result since the transaction began to hang in this way. */
    boolean hasEvidence() {
        return hasEvidence;
    }

    /** Whether a search may yet find the decision. That of a coordinator needs no search. */
    boolean awaitsSearch() {
        return isHanging
                && (!hasEvidence || repeatsSearch())
                && !(coordinatorAnswer.orElse(null) instanceof CoordinatorAnswer.Here here
                        && here.status() != Status.OPEN);
    }

    /** The commands after the last attempt search all logs themselves, and name those that they cannot read. */
    private boolean repeatsSearch() {
        return failedSearches > 0
                && failedSearches < MAX_FAILED_SEARCHES
                && evidence.ruling().decision().isEmpty();
    }

    void onEvidence(TransactionEvidence found, long now) {
        evidence = found;
        hasEvidence = true;
        isSearched = !found.hasFailedRead();
        failedSearches = isSearched ? 0 : Math.min(failedSearches + 1, MAX_FAILED_SEARCHES);
        boolean isFinal = isSearched
                && is(CoordinatorAnswer.Forgotten.class)
                && !found.facts().contains(Fact.TERMINATED)
                && !mayStillBeDecided();
        if (repeatsSearch()) {
            searchAt = AT_ONCE;
        } else {
            searchAt = isFinal ? Long.MAX_VALUE : now + Math.min(now - kindSince, longestPause());
        }
    }

    private boolean mayStillBeDecided() {
        return evidence.facts().contains(Fact.SCALABLE_OPEN);
    }

    void searchAgain() {
        isSearched = false;
        searchAt = AT_ONCE;
    }

    /** A command has outdated the evidence. */
    void onEnded() {
        hasEvidence = false;
        searchAgain();
    }

    boolean isGivenUp(List<LoadedParticipant> holders) {
        return evidence.facts().contains(Fact.TERMINATED)
                && evidence.andOpenIn(holders).ruling().isGivenUp();
    }

    void onSearchFailed(long now) {
        searchAt = now + longestPause();
    }

    boolean isLongUnknown(long now) {
        return isNotKnown() && now - knownAt >= longestPause();
    }

    private long longestPause() {
        return MAX_INTERVALS * settings.interval().toMillis();
    }

    /** Only a coordinator knows when a transaction began, and not after it has lost the first record. */
    long age(long now, long wall) {
        return coordinatorAnswer.orElse(null) instanceof CoordinatorAnswer.Here here
                        && here.transaction().getOpenTimestamp() > 0
                ? here.age(wall)
                : now - firstSeen;
    }

    HangingKind kind() {
        return kind.orElseThrow();
    }

    HangingReport.Hanging describe(List<LoadedParticipant> holders, long now, long wall) {
        boolean isBeforeTimeout =
                coordinatorAnswer.orElse(null) instanceof CoordinatorAnswer.Here here && here.isRunning(wall);
        HangingReport.Hanging known =
                describe(id, isBeforeTimeout ? HangingKind.IN_DOUBT : kind(), age(now, wall), evidence, holders);
        return awaitsSearch() ? known.asPending() : known;
    }

    static HangingReport.Hanging describe(
            TxnID id, HangingKind kind, long age, TransactionEvidence evidence, List<LoadedParticipant> holders) {
        List<Participant> participants = evidence.participants(id, holders).stream()
                .sorted(Comparator.comparing((Participant each) -> !each.cannotEnd())
                        .thenComparing(each -> !each.unserved()))
                .limit(MAX_LISTED)
                .toList();
        List<String> topics = participants.stream()
                .map(Participant::topic)
                .filter(TopicName::isValid)
                .toList();
        boolean giveUp = participants.stream().anyMatch(Participant::deleted);
        TransactionEvidence all = evidence.andOpenIn(holders).and(TransactionEvidence.doubtsOf(id, holders));
        Ruling ruling = all.ruling();
        EndCommands ends = ruling.commandParts(TxnIds.fromPulsar(id), topics, giveUp);
        return new HangingReport.Hanging(
                id.toString(),
                kind.toString(),
                age,
                ruling.decision().map(Decision::toString).orElse(null),
                participants,
                ends.commands(),
                Fact.names(all.facts()),
                Fact.hints(all.facts()),
                ruling.reason(),
                ruling.outcome().toString(),
                Stream.concat(EndAdvice.of(ruling).unexamined().stream(), EndAdvice.of(ruling).warning().stream())
                        .toList(),
                new HangingReport.CommandParts(
                        ends.decisions(), ends.topics(), ends.giveUp(), false, ends.confirmed(), ends.previews()),
                false,
                null);
    }
}
