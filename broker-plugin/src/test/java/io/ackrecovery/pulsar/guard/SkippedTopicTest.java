package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.Policies;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SkippedTopicTest {

    private static final String TOPIC = "persistent://public/default/orders";

    private final PulsarService broker = mock(RETURNS_DEEP_STUBS);
    private final TransactionMetadataStore coordinator = mock();
    private final SkippedTopic guard = new SkippedTopic(broker, coordinator);

    @BeforeEach
    void beginACommit() {
        TxnMeta transaction = mock();
        when(transaction.id()).thenReturn(FIRST);
        when(transaction.producedPartitions()).thenReturn(List.of(TOPIC));
        when(coordinator.getTxnMeta(FIRST)).thenReturn(completedFuture(transaction));
        when(broker.getLoadManager()).thenReturn(new AtomicReference<>());
        when(broker.getNamespaceService().getBundleAsync(any())).thenReturn(completedFuture(null));
        givePolicies(completedFuture(Optional.of(new Policies())), true);
        acquireBundle();
        guard.begin(FIRST);
    }

    @Test
    void sendsNothingIfTheOwnerIsUnchanged() {
        assertThat(guard.confirm(FIRST, true)).isCompleted();
        verifyNoInteractions(broker.getTransactionBufferClient());
    }

    @Test
    void failsUntilAMovedTopicHasAnswered() {
        acquireBundle();

        assertThat(confirm(null, true)).isCompletedExceptionally();
        assertThat(confirm(FIRST, true)).isCompleted();
    }

    @Test
    void aTopicThatHasMovedMustAnswerEvenIfItsOwnerLooksAsBefore() {
        var before = broker.getNamespaceService().getOwnerAsync(null);
        acquireBundle();
        assertThat(confirm(null, true)).isCompletedExceptionally();

        when(broker.getNamespaceService().getOwnerAsync(any())).thenReturn(before);

        assertThat(confirm(null, true)).isCompletedExceptionally();
    }

    @Test
    void doesNotWaitForADeletedTopic() {
        acquireBundle();

        assertThat(confirm(null, false)).isCompleted();
    }

    @Test
    void waitsUnlessThePoliciesExcludeThisPulsarCluster() {
        acquireBundle();

        givePolicies(CompletableFuture.failedFuture(new MetadataStoreException("down")), false);
        assertThat(confirm(null, true)).isCompletedExceptionally();
        givePolicies(completedFuture(Optional.empty()), false);
        assertThat(confirm(null, true)).isCompletedExceptionally();
        givePolicies(completedFuture(Optional.of(new Policies())), false);
        assertThat(confirm(null, true)).isCompleted();
    }

    @Test
    void aRepetitionTrustsNoOwnerAndLeavesOutOnlyADeletedTopic() {
        answer(null, true);
        assertThat(guard.confirmInAll(FIRST, true))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ManagedLedgerException.class);

        givePolicies(completedFuture(Optional.of(new Policies())), false);
        assertThat(guard.confirmInAll(FIRST, true))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(NotAllowedException.class)
                .withMessageContaining(TOPIC);

        answer(null, false);
        assertThat(guard.confirmInAll(FIRST, true)).isCompleted();
    }

    @Test
    void aTopicIsAwayIfItExistsInANamespaceThatHasLeft() {
        TxnMeta transaction = mock();
        when(transaction.producedPartitions()).thenReturn(List.of("no://name", TOPIC));
        answer(null, true);
        assertThat(guard.findAway(transaction)).isCompletedWithValue(Optional.empty());

        givePolicies(CompletableFuture.failedFuture(new MetadataStoreException("down")), false);
        assertThat(guard.findAway(transaction)).isCompletedExceptionally();

        givePolicies(completedFuture(Optional.of(new Policies())), false);
        assertThat(guard.findAway(transaction)).isCompletedWithValue(Optional.of(TOPIC));

        answer(null, false);
        assertThat(guard.findAway(transaction)).isCompletedWithValue(Optional.empty());
    }

    private void givePolicies(CompletableFuture<Optional<Policies>> policies, boolean isAllowed) {
        when(broker.getPulsarResources().getNamespaceResources().getPoliciesAsync(any()))
                .thenReturn(policies);
        when(broker.getBrokerService().isCurrentClusterAllowed(any(), any())).thenReturn(isAllowed);
    }

    private void acquireBundle() {
        when(broker.getNamespaceService().getOwnerAsync(any()))
                .thenReturn(completedFuture(Optional.of(new NamespaceEphemeralData())));
    }

    private CompletableFuture<Void> confirm(TxnID result, boolean topicExists) {
        answer(result, topicExists);
        return guard.confirm(FIRST, true);
    }

    /** The result of a skipped request is null. */
    private void answer(TxnID result, boolean topicExists) {
        when(broker.getTransactionBufferClient().commitTxnOnTopic(TOPIC, 0, 1, KEEP_OTHERS))
                .thenReturn(completedFuture(result));
        when(broker.getPulsarResources().getTopicResources().persistentTopicExists(any()))
                .thenReturn(completedFuture(topicExists));
    }
}
