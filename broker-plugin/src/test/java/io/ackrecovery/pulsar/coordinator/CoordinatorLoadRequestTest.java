package io.ackrecovery.pulsar.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.ArgumentCaptor;

class CoordinatorLoadRequestTest {

    private static final TxnID ID = new TxnID(0, 17);

    private final TransactionMetadataStoreService service = mock(TransactionMetadataStoreService.class);

    @ParameterizedTest
    @CsvSource({"OPEN, ABORT, true", "ABORTING, ABORT, false", "COMMITTING, COMMIT, false"})
    void aGivenUpTransactionIsEndedAsPulsarHasDecided(TxnStatus status, TxnAction action, boolean isTimeout) {
        assertThat(endGivenUp(status)).isCompleted();

        verify(service).endTransaction(ID, action.getValue(), isTimeout);
    }

    /** A slow attempt can end it between the check and the repetition, which must not ask to abort what has committed. */
    @ParameterizedTest
    @EnumSource(names = {"COMMITTED", "ABORTED"})
    void aTransactionThatHasEndedSinceTheCheckIsLeftAlone(TxnStatus status) {
        assertThat(endGivenUp(status)).isCompleted();

        verifyNoInteractions(service);
    }

    /** Returns the attempt that a loaded coordinator makes for a transaction that now has this status. */
    private CompletableFuture<Void> endGivenUp(TxnStatus status) {
        PulsarService broker = mock(PulsarService.class);
        when(broker.getTransactionMetadataStoreService()).thenReturn(service);
        when(service.endTransaction(any(), anyInt(), anyBoolean())).thenReturn(CompletableFuture.completedFuture(null));
        BrokerSupervision supervision = mock(BrokerSupervision.class);
        when(supervision.newCalls(any())).thenReturn(new OwnerCalls("log", Runnable::run));
        CoordinatorStore store = mock(CoordinatorStore.class);
        CoordinatorLoadRequest request = new CoordinatorLoadRequest(
                broker,
                supervision,
                TransactionCoordinatorID.get(0),
                new CoordinatorSettings(
                        mock(ManagedLedgerFactory.class), new ManagedLedgerConfig(), new TxnLogBufferedWriterConfig()),
                store,
                CompletableFuture::new,
                mock(BundleUnloads.class));
        request.start().complete(mock(TransactionMetadataStore.class));
        TxnMeta transaction = mock(TxnMeta.class);
        when(transaction.id()).thenReturn(ID);
        when(transaction.status()).thenReturn(status);

        request.endGivenUp();

        ArgumentCaptor<Function<TxnMeta, CompletableFuture<Void>>> attempt = ArgumentCaptor.captor();
        verify(store).endGivenUp(attempt.capture());
        return attempt.getValue().apply(transaction);
    }
}
