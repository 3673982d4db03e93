package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.pulsar.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.diagnose.RecoveryFacts.Failure;
import io.ackrecovery.store.internal.Advice;
import io.ackrecovery.store.internal.Problem;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import org.apache.pulsar.common.naming.TopicName;

/** The findings about recoveries that have not succeeded, and about damaged snapshots. */
record RecoveryFindings(Observations seen, long now) {

    private static final String AUDIT = "bin/ack-recovery audit --broker-conf /opt/pulsar/conf/broker.conf";
    private static final String ADAPT_PATH = " Adapt the path of broker.conf.";

    List<Draft> otherCoordinators() {
        return seen.coordinators().stream()
                .filter(each -> seen.transactions().stream().noneMatch(open -> isCoordinatorOf(open, each)))
                .map(each -> recovery(each).detail("Until it is recovered, no client with transactions can start."))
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
        if (seen.isForTenant() && LogKind.of(recovery.log()) == LogKind.COORDINATOR) {
            return draft.since(recovery.since()).forTenant().in(seen.topic(), null);
        }
        return draft.in(recovery.topic(), recovery.entries())
                .subscription(recovery.subscription())
                .since(recovery.since());
    }

    private Draft replaying(String subject, RecoveryFacts recovery) {
        if (recovery.phase() == RecoveryPhase.AWAITING_PERMIT) {
            return new Draft(Cause.RECOVERING, subject + " waits for a permit.")
                    .ends("when other recoveries have finished", null)
                    .step("If the bookies are not busy, raise ackRecoverySupervisorMaxPermits.");
        }
        Long left = recovery.timeLeftInMillis();
        return new Draft(
                        Cause.RECOVERING,
                        subject
                                + (recovery.applied() == 0
                                        ? " waits for the first entries of its log."
                                        : " has replayed " + recovery.applied() + " of " + recovery.expected()
                                                + " entries.")
                                + (recovery.waitingFor() == null
                                        ? ""
                                        : " Its read waits for " + recovery.waitingFor() + "."))
                .ends(
                        left == null ? "when the log is replayed" : "in about " + Draft.span(left),
                        left == null ? null : now + left)
                .step("Wait. An unload would start the replay over.");
    }

    private Draft retrying(String subject, RecoveryFacts recovery, Failure failure) {
        if (failure.problem() == Problem.SNAPSHOT_UNAVAILABLE) {
            return new TopicFindings(seen)
                    .withBookies(
                            new Draft(Cause.SNAPSHOT_UNAVAILABLE, subject + " cannot read its snapshot.")
                                    .detail(failure.text()),
                            failure.bookies())
                    .ends("when __transaction_buffer_snapshot of the namespace can be read", null)
                    .steps(advice(recovery, failure));
        }
        if (failure.problem() != Problem.UNAVAILABLE) {
            return new Draft(Cause.RECOVERING, subject + " has failed, and is being retried.")
                    .detail(failure.text())
                    .steps(advice(recovery, failure));
        }
        List<Advice.Step> steps = advice(recovery, failure).steps();
        Draft draft = new TopicFindings(seen)
                .withBookies(
                        new Draft(Cause.STORAGE_UNAVAILABLE, subject + " cannot read its log, and keeps retrying.")
                                .detail(failure.text()),
                        failure.bookies())
                .ends("when the storage is back", null)
                .step(steps.get(0));
        failure.bookies().stream()
                .filter(seen.bookiesDown()::contains)
                .findFirst()
                .ifPresent(bookie -> draft.step(
                        "Before you give up a bookie, list the logs that depend on it. This changes nothing."
                                + ADAPT_PATH,
                        AUDIT + " --bookie '" + bookie + "'"));
        steps.stream().skip(1).forEach(draft::step);
        return draft;
    }

    private static Draft stopped(String subject, RecoveryFacts recovery, Failure failure) {
        return new Draft(Cause.RECOVERY_STOPPED, subject + " has stopped.")
                .detail(failure.text())
                .lasts()
                .steps(advice(recovery, failure));
    }

    static Advice advice(RecoveryFacts recovery, Failure failure) {
        return Advice.of(
                failure.problem(),
                Advice.Log.of(
                        recovery.log(), recovery.topic().isEmpty() ? null : recovery.topic(), recovery.subscription()),
                new Advice.Known(recovery.phase() != RecoveryPhase.STOPPED, failure.skippable(), failure.ledger()));
    }

    /** Prints no deletion: only an audit knows whether all topics of the namespace can do without their snapshots. */
    Draft damaged(SnapshotDamage damage) {
        return new Draft(
                        Cause.SNAPSHOT_DAMAGED,
                        "The snapshot topic " + damage.topic() + " has lost data in ledger " + damage.ledger() + ".")
                .in(seen.topic(), null)
                .detail(
                        "A topic that is already recovered is not held back. At a load, a topic that lacks its snapshot is read whole while its consumers wait, and on a stock broker it may not load.")
                .lasts()
                .step(
                        "DO NOT just delete the snapshot topic: that can deliver aborted messages. Stop the producers and consumers of the namespace. This audit changes nothing, and prints the repair: save its output."
                                + ADAPT_PATH,
                        AUDIT + " --namespace " + TopicName.get(seen.topic()).getNamespace());
    }
}
