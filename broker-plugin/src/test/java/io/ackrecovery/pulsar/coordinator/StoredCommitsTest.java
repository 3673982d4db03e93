package io.ackrecovery.pulsar.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.InvalidTxnStatusException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoredCommitsTest {

    private static final TxnId RECORDED = new TxnId(0, 1);
    private static final TxnId FORGOTTEN = new TxnId(0, 2);
    private static final TxnId ABORTED = new TxnId(0, 3);
    private static final TxnId UNDECIDED = new TxnId(0, 4);

    @AutoClose
    private final MetadataStore metadata = MetadataStoreFactory.create(
            "memory:local", MetadataStoreConfig.builder().build());

    private final StoredDecisions decisions = new StoredDecisions(metadata, 10);
    private final StoredCommits commits = new StoredCommits(decisions);

    StoredCommitsTest() throws MetadataStoreException {
        Map.of(RECORDED, Decision.COMMIT, FORGOTTEN, Decision.COMMIT, ABORTED, Decision.ABORT)
                .forEach((id, decision) ->
                        decisions.putIfAbsent(TxnIds.toPulsar(id), decision).join());
    }

    @Test
    void aReplayFindsTheCommitsOfRecordedAndForgottenTransactions() {
        endReplay(completedFuture(Set.of(FORGOTTEN)));

        assertThat(Stream.of(RECORDED, FORGOTTEN, ABORTED, UNDECIDED).filter(commits::contains))
                .containsExactly(RECORDED, FORGOTTEN);
    }

    @Test
    void aReplayIsRetriedWithoutTheMetadataStore() {
        assertThatThrownBy(() -> endReplay(failedFuture(new MetadataStoreException("down"))))
                .hasCauseInstanceOf(LogUnavailable.class);
    }

    @Test
    void theOtherReadFollowsTheSyncAndItsFailureIsRetried() {
        CompletableFuture<Set<TxnId>> synced = new CompletableFuture<>();
        AtomicBoolean wasRead = new AtomicBoolean();
        CompletableFuture<Void> ended = endReplay(synced, () -> {
            wasRead.set(true);
            return failedFuture(new MetadataStoreException("down"));
        });
        assertThat(wasRead).isFalse();

        synced.complete(Set.of());

        assertThatThrownBy(ended::join).hasCauseInstanceOf(LogUnavailable.class);
    }

    @Test
    void aTimeoutCannotAbortATransactionWhileItsCommitIsStored() {
        MLTransactionLogImpl log = mock(MLTransactionLogImpl.class);
        when(log.closeAsync()).thenReturn(completedFuture(null));
        TransactionStore store = new TransactionStore(
                TransactionCoordinatorID.get(0),
                log,
                mock(TransactionTimeoutTracker.class),
                new MLTransactionSequenceIdGenerator(),
                0,
                commits,
                Optional.empty());
        TxnID id = TxnIds.toPulsar(RECORDED);
        try {
            store.onStored(id, Decision.COMMIT);
            assertThatThrownBy(store.updateTxnStatus(id, TxnStatus.ABORTING, TxnStatus.OPEN, true)::join)
                    .hasCauseInstanceOf(InvalidTxnStatusException.class);

            store.onStored(id, Decision.ABORT);
            assertThat(commits.contains(RECORDED)).isFalse();
        } finally {
            store.closeAsync().join();
        }
    }

    private void endReplay(CompletableFuture<Set<TxnId>> forgotten) {
        endReplay(forgotten, () -> completedFuture(null)).join();
    }

    private CompletableFuture<Void> endReplay(
            CompletableFuture<Set<TxnId>> forgotten, Supplier<CompletableFuture<Void>> alongside) {
        PendingAckLog log = mock(PendingAckLog.class);
        when(log.name()).thenReturn("log");
        when(log.confirmOwned()).thenReturn(completedFuture(null));
        CoordinatorTransactions transactions = mock(CoordinatorTransactions.class);
        when(transactions.uncommitted()).thenReturn(List.of(RECORDED, ABORTED, UNDECIDED));
        return commits.readAtEndOf(log, transactions, () -> forgotten, alongside)
                .confirmOwned()
                .toCompletableFuture();
    }
}
