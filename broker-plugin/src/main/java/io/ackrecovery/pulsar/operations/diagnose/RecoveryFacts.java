package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.logs.LastSteps;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import org.apache.bookkeeper.client.BKException;
import org.jspecify.annotations.Nullable;

/**
 * A recovery that has not succeeded yet. Brokers exchange this as JSON.
 *
 * @param topic for a coordinator, the partition that assigns it; empty if the topic is not known
 * @param since milliseconds since 1970
 * @param entries the backlog that waits for the recovery
 * @param waitingFor the bookie or tiered storage for which its current read has waited noticeably
 * @param servesConsumers whether the subscription delivers messages meanwhile, because it had no log when it was loaded
 */
record RecoveryFacts(
        String log,
        String topic,
        @Nullable String subscription,
        RecoveryPhase phase,
        long since,
        @Nullable Long entries,
        long applied,
        long expected,
        @Nullable Long timeLeftInMillis,
        @Nullable String waitingFor,
        @Nullable Failure failure,
        boolean servesConsumers) {

    /**
     * The last failure.
     *
     * @param bookies the bookies that store the unavailable entries, if known
     * @param copies null if the bookies were not asked
     * @param tieredStorage null unless the read of an offloaded ledger has failed
     * @param inPolicies whether the lookup of the log's policies has failed
     */
    record Failure(
            Problem problem,
            String text,
            @Nullable Long ledger,
            List<String> bookies,
            boolean skippable,
            @Nullable CopyFacts copies,
            @Nullable String tieredStorage,
            boolean inPolicies) {
        Failure(Problem problem, String text, @Nullable Long ledger, List<String> bookies, boolean skippable) {
            this(problem, text, ledger, bookies, skippable, null, null, false);
        }

        /** For advice that also concerns the ledgers of other recoveries. */
        Failure withoutLedger() {
            return new Failure(problem, text, null, bookies, skippable, copies, tieredStorage, inPolicies);
        }

        boolean lacksBookies() {
            return problem == Problem.UNAVAILABLE && isLackOfBookies(text);
        }

        Disks disks() {
            return copies == null && !bookies.isEmpty() ? Disks.KNOWN : Disks.of(copies);
        }
    }

    /** A ledger that cannot be created for the topic with the policies is the deeper cause. */
    boolean lacksPolicies() {
        return phase != RecoveryPhase.STOPPED && failure != null && failure.inPolicies && !failure.lacksBookies();
    }

    boolean waitsForOwner() {
        return LastSteps.OWNER.equals(waitingFor);
    }

    boolean waitsForTieredStorage() {
        return waitingFor != null && TieredStorage.isName(waitingFor);
    }

    RecoveryFacts with(CopyFacts copies) {
        return failure == null
                ? this
                : new RecoveryFacts(
                        log,
                        topic,
                        subscription,
                        phase,
                        since,
                        entries,
                        applied,
                        expected,
                        timeLeftInMillis,
                        waitingFor,
                        new Failure(
                                failure.problem,
                                failure.text,
                                copies.ledger(),
                                failure.bookies,
                                failure.skippable,
                                copies,
                                failure.tieredStorage,
                                failure.inPolicies),
                        servesConsumers);
    }

    /** Pulsar passes on only the text of BookKeeper's error. */
    static boolean isLackOfBookies(String error) {
        return error.contains(BKException.getMessage(BKException.Code.NotEnoughBookiesException));
    }
}
