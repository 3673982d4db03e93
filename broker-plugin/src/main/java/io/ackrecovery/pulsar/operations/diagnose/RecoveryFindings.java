package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.PolicyAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.advice.SnapshotAdvice;
import io.ackrecovery.operations.advice.TieredStorageAdvice;
import io.ackrecovery.pulsar.operations.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.operations.diagnose.RecoveryFacts.Failure;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import org.apache.pulsar.common.naming.TopicName;

/** The findings about recoveries that have not succeeded, and about damaged snapshots. */
record RecoveryFindings(Observations seen, long now) {

    static final String CALL_RETURNS = "when the call into Pulsar returns";
    static final String LEDGER_POSSIBLE = "at the next attempt at which a ledger can be created";
    static final String POLICIES_RESOLVED = "at the next attempt at which Pulsar can resolve the policies";
    static final String POLICIES_LACKING = "Pulsar cannot resolve the policies of the log.";
    static final String ONLY_TRANSACTIONS =
            "Transactions that acknowledge messages of {} wait, but consumers get messages.";

    /** The end of a sentence about one or several recoveries. */
    static String waitForCall(int count) {
        return (count == 1 ? " waits" : " wait") + " for a call into Pulsar to return.";
    }

    List<Draft> otherCoordinators() {
        return seen.coordinators().stream()
                .filter(each -> seen.transactions().stream().noneMatch(open -> isCoordinatorOf(open, each)))
                .map(this::recovery)
                .toList();
    }

    static boolean isCoordinatorOf(Transaction transaction, RecoveryFacts recovery) {
        return recovery.log()
                .equals(LogKind.logOfCoordinator(transaction.known().id().mostBits()));
    }

    static String coordinatorOf(RecoveryFacts recovery) {
        return recovery.log().substring(recovery.log().lastIndexOf('_') + 1);
    }

    Draft recovery(RecoveryFacts recovery) {
        String subject = "The recovery of "
                + switch (LogKind.of(recovery.log())) {
                    case PENDING_ACKS -> "subscription " + recovery.subscription();
                    case TRANSACTION_BUFFER -> "the topic's transactions";
                    case COORDINATOR -> "transaction coordinator " + coordinatorOf(recovery);
                };
        Failure failure = recovery.failure();
        Draft draft = failure == null
                ? replaying(subject, recovery)
                : recovery.phase() == RecoveryPhase.STOPPED
                        ? stopped(subject, recovery, failure)
                        : retrying(subject, recovery, failure);
        if (failure == null || !failure.lacksBookies()) {
            draft.section(section(recovery));
        }
        if (LogKind.of(recovery.log()) == LogKind.COORDINATOR) {
            draft.effect(Cause.COORDINATOR_STOPPED.effect);
        } else if (recovery.servesConsumers()) {
            draft.effect(ONLY_TRANSACTIONS);
        }
        if (seen.isForTenant() && LogKind.of(recovery.log()) == LogKind.COORDINATOR) {
            return draft.since(recovery.since()).forTenant().in(seen.topic(), null);
        }
        return draft.in(recovery.topic(), recovery.entries())
                .subscription(recovery.subscription())
                .since(recovery.since());
    }

    static String section(RecoveryFacts recovery) {
        Failure failure = recovery.failure();
        if (failure == null) {
            return Cause.RECOVERING.section;
        }
        if (recovery.lacksPolicies()) {
            return Cause.POLICIES_UNRESOLVED.section;
        }
        return failure.lacksBookies()
                ? NewLedgerAdvice.SECTION
                : Advice.sectionOf(failure.problem(), recovery.phase() != RecoveryPhase.STOPPED);
    }

    private Draft replaying(String subject, RecoveryFacts recovery) {
        if (recovery.phase() == RecoveryPhase.AWAITING_PERMIT) {
            return new Draft(Cause.RECOVERING, subject + " " + progress(recovery))
                    .ends("when other recoveries have finished", null)
                    .step(Advice.forMissingPermit());
        }
        Draft draft = new Draft(Cause.RECOVERING, subject + " " + progress(recovery)).step(whileReplaying(recovery));
        if (recovery.waitsForOwner()) {
            return draft.ends(CALL_RETURNS, null);
        }
        Long left = recovery.timeLeftInMillis();
        return draft.ends(
                (left == null ? "when the log is replayed" : "in about " + Draft.span(left))
                        + (recovery.waitsForTieredStorage() ? ", if tiered storage answers" : ""),
                left == null ? null : now + left);
    }

    /** What a recovery without a failure does, as sentences that lack their subject. */
    static String progress(RecoveryFacts recovery) {
        if (recovery.phase() == RecoveryPhase.AWAITING_PERMIT) {
            return "waits for a permit, because the broker limits how many run at once.";
        }
        if (recovery.waitsForOwner()) {
            return "has read its log, and waits for " + recovery.waitingFor() + ".";
        }
        // The length of a log is reported with its first entries.
        String replayed = recovery.applied() == 0
                ? "waits for the first entries of its log."
                : "has replayed " + recovery.applied() + " of " + recovery.expected() + " entries.";
        if (recovery.waitsForTieredStorage()) {
            return replayed + " Its read of " + recovery.waitingFor()
                    + " is running, or queued behind reads of any bucket.";
        }
        return replayed + (recovery.waitingFor() == null ? "" : " Its read waits for " + recovery.waitingFor() + ".");
    }

    static Advice.Step whileReplaying(RecoveryFacts recovery) {
        if (recovery.waitsForOwner()) {
            return Advice.forBlockedThread();
        }
        return recovery.waitsForTieredStorage() ? TieredStorageAdvice.whileWaiting() : Advice.whileReplaying();
    }

    private Draft retrying(String subject, RecoveryFacts recovery, Failure failure) {
        if (failure.problem() == Problem.SNAPSHOT_UNAVAILABLE) {
            return new TopicFindings(seen)
                    .withBookies(
                            new Draft(Cause.SNAPSHOT_UNAVAILABLE, subject + " cannot read its snapshot.")
                                    .detail(failure.text()),
                            failure.bookies())
                    .ends("when __transaction_buffer_snapshot of the namespace can be read", null)
                    .steps(advice(recovery, failure, seen.cleanUp()));
        }
        if (failure.problem() != Problem.UNAVAILABLE) {
            return new Draft(Cause.RECOVERING, subject + " has failed, and is being retried.")
                    .detail(failure.text())
                    .steps(advice(recovery, failure, seen.cleanUp()));
        }
        if (recovery.lacksPolicies()) {
            return new Draft(Cause.POLICIES_UNRESOLVED, subject + " keeps retrying: " + POLICIES_LACKING)
                    .detail(failure.text())
                    .ends(POLICIES_RESOLVED, null)
                    .steps(advice(recovery, failure, seen.cleanUp()));
        }
        if (failure.lacksBookies()) {
            return new TopicFindings(seen)
                    .withLackOfBookies(new Draft(
                                    Cause.STORAGE_UNAVAILABLE, subject + " cannot create a ledger, and keeps retrying.")
                            .detail(failure.text()))
                    .ends(LEDGER_POSSIBLE, null);
        }
        Draft draft = new Draft(Cause.STORAGE_UNAVAILABLE, subject + " cannot read its log, and keeps retrying.")
                .detail(failure.text());
        return (failure.tieredStorage() == null
                        ? new TopicFindings(seen).withBookies(draft, failure.bookies(), failure.copies())
                        : draft)
                .ends("when the storage is back", null)
                .steps(advice(recovery, failure, seen.cleanUp()));
    }

    private Draft stopped(String subject, RecoveryFacts recovery, Failure failure) {
        String state = recovery.waitsForOwner() ? waitForCall(1) : " has stopped.";
        Draft draft = new Draft(Cause.RECOVERY_STOPPED, subject + state).detail(failure.text());
        if (failure.lacksBookies()) {
            new TopicFindings(seen).withLackOfBookies(draft);
        }
        return recovery.waitsForOwner()
                ? draft.ends(CALL_RETURNS, null).step(Advice.forBlockedThread())
                : draft.copies(failure.copies()).lasts().steps(advice(recovery, failure, seen.cleanUp()));
    }

    static Advice advice(RecoveryFacts recovery, Failure failure, CleanUp cleanUp) {
        Advice.Log log = Advice.Log.of(
                recovery.log(), recovery.topic().isEmpty() ? null : recovery.topic(), recovery.subscription());
        if (recovery.lacksPolicies()) {
            return PolicyAdvice.of(log, failure.text());
        }
        FailureAdvice.Known known = new FailureAdvice.Known(
                recovery.phase() != RecoveryPhase.STOPPED,
                failure.skippable(),
                failure.ledger(),
                failure.disks(),
                cleanUp);
        return failure.tieredStorage() == null
                ? FailureAdvice.of(failure.problem(), log, known)
                : new TieredStorageAdvice(failure.tieredStorage()).forRecovery(failure.problem(), log, known);
    }

    Draft damaged(LedgerChecks.Snapshots snapshots) {
        SnapshotDamage damage = snapshots.damage();
        Disks disks = Disks.of(snapshots.copies());
        if (damage == null) {
            return new Draft(Cause.SNAPSHOT_UNREADABLE, "The snapshots of the namespace cannot be read.")
                    .in(seen.topic(), null)
                    .detail(snapshots.error())
                    .copies(snapshots.copies())
                    .detail("Each topic of the namespace can wait for them at its load.")
                    .ends("when the storage is back", null)
                    .steps(BookieAdvice.forUnreadable(disks));
        }
        Draft draft = new Draft(
                        Cause.SNAPSHOT_DAMAGED,
                        "The snapshot topic " + damage.topic() + " has lost data in ledger " + damage.ledger() + ".")
                .in(seen.topic(), null)
                .detail(
                        "Topics that are loaded keep working. At its next load, a topic without its snapshot is read whole, and its consumers wait. On a stock broker it may not load.")
                .lasts()
                .copies(snapshots.copies());
        return disks.callForRepair(Problem.LOST)
                ? draft.steps(BookieAdvice.forUnreadable(disks))
                : draft.step(SnapshotAdvice.toAudit(TopicName.get(seen.topic()).getNamespace()));
    }
}
