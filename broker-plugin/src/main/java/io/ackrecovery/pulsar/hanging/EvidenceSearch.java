package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;

/**
 * Collects the {@link Evidence} of a transaction from what this broker has loaded.
 *
 * @param doubts knows the transactions of a coordinator that a skip has left in doubt
 */
record EvidenceSearch(
        Calls calls, Participants participants, StoredDecisions decisions, LossPreviews doubts, int maxEntries) {

    private static final int MAX_LOGS = 32;
    private static final int LOGS_AT_ONCE = 4;

    /** Searches the logs in the given order. They must be ready. */
    CompletableFuture<Evidence> run(TxnID transaction, Presence presence, List<Holder> logs) {
        return presence instanceof Presence.Here here
                ? inCoordinator(transaction, here, logs).thenCompose(found -> withParticipants(found, here))
                : inLogs(transaction, logs);
    }

    /** Asks the participants for their current state. Reads no log. */
    CompletableFuture<Evidence> withParticipants(Evidence found, Presence presence) {
        return presence instanceof Presence.Here here
                ? participants.of(here.transaction()).thenApply(found::with)
                : CompletableFuture.completedFuture(found);
    }

    private CompletableFuture<Evidence> inCoordinator(TxnID transaction, Presence.Here here, List<Holder> logs) {
        Optional<Evidence> recorded = Evidence.recordedBy(here);
        if (recorded.isPresent()) {
            return CompletableFuture.completedFuture(recorded.get());
        }
        return isInDoubt(transaction)
                .thenCompose(inDoubt -> inDoubt
                        ? inLogs(transaction, logs)
                        : CompletableFuture.completedFuture(
                                Evidence.certain(Decision.ABORT, "it has timed out in its coordinator")));
    }

    private CompletableFuture<Boolean> isInDoubt(TxnID transaction) {
        String log = MLTransactionLogImpl.getMLTransactionLogName(
                        TransactionCoordinatorID.get(transaction.getMostSigBits()))
                .getPersistenceNamingEncoding();
        return calls.make(() -> doubts.inDoubt(log)).thenApply(all -> all.contains(transaction.toString()));
    }

    private CompletableFuture<Evidence> inLogs(TxnID transaction, List<Holder> logs) {
        Stream<MarkerSearch.Result> omitted = logs.stream().skip(MAX_LOGS).map(MarkerSearch.Result::omitted);
        return Stages.forEach(
                        logs.stream().limit(MAX_LOGS).toList(),
                        LOGS_AT_ONCE,
                        log -> MarkerSearch.run(calls, log, transaction, maxEntries))
                .thenCombine(
                        calls.make(() -> decisions.get(transaction)),
                        (searches, stored) -> Evidence.weigh(
                                Stream.concat(searches.stream(), omitted).toList(), stored));
    }
}
