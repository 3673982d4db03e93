package io.ackrecovery.pulsar.coordinator;

import static io.ackrecovery.store.internal.TransactionCounter.NUMBERS_OF_A_GAP;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.impl.EntryImpl;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Makes the calls of a managed ledger that opens. Its metadata has the counter 5, and its last record has 7. */
class TransactionNumbersTest {

    private static final long LEDGER = 3;

    enum LastLedger {
        READABLE,
        EMPTY,
        UNREADABLE,
        MISSING
    }

    private final Losses givenUp = mock(Losses.class);
    private final TransactionNumbers numbers;

    TransactionNumbersTest() {
        StoredLosses losses = mock(StoredLosses.class);
        when(losses.latest("log")).thenReturn(completedFuture(givenUp));
        numbers = new TransactionNumbers("log", losses);
        numbers.expect(LEDGER);
        numbers.beforeOpen();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # last ledger, may be cut, given up, counter, jumps
            READABLE,   false, false, 7, 0
            EMPTY,      false, false, 5, 0
            MISSING,    false, false, 5, 1
            READABLE,   true,  false, 7, 1
            EMPTY,      true,  false, 5, 1
            READABLE,   false, true,  7, 1
            UNREADABLE, false, true,  5, 1
            """)
    void jumpsOnceIfTheEndMayBeLost(LastLedger last, boolean mayBeCut, boolean isGivenUp, long counter, int jumps) {
        numbers.distrustEnd(mayBeCut);
        when(givenUp.concerns(LEDGER)).thenReturn(isGivenUp);

        assertThat(open(last)).isCompleted();

        assertThat(List.of(store(), store())).containsOnly(counter + jumps * NUMBERS_OF_A_GAP);
    }

    @Test
    void aLastRecordThatMayReturnFailsTheOpen() {
        assertThat(open(LastLedger.UNREADABLE)).isCompletedExceptionally();
    }

    @Test
    void aNewLogHasNoGap() {
        numbers.onManagedLedgerPropertiesInitialize(Map.of());

        assertThat(store()).isEqualTo(-1);
    }

    @Test
    void aJumpBeyondAForeignIdAddsNoGap() {
        open(LastLedger.READABLE).join();

        numbers.onManagedLedgerPropertiesInitialize(Map.of(MAX_LOCAL_TXN_ID, "1000"));

        assertThat(store()).isEqualTo(1000);
    }

    private CompletableFuture<Void> open(LastLedger last) {
        numbers.onManagedLedgerPropertiesInitialize(Map.of(MAX_LOCAL_TXN_ID, "5"));
        byte[] record = new TransactionMetadataEntry().setMaxLocalTxnId(7).toByteArray();
        return switch (last) {
            case READABLE -> read(completedFuture(Optional.of(EntryImpl.create(LEDGER, 0, record))));
            case EMPTY -> read(completedFuture(Optional.empty()));
            case UNREADABLE -> read(failedFuture(new IOException("the bookie is down")));
            case MISSING -> completedFuture(null);
        };
    }

    private CompletableFuture<Void> read(CompletableFuture<Optional<Entry>> last) {
        return numbers.onManagedLedgerLastLedgerInitialize("log", () -> last);
    }

    private long store() {
        Map<String, String> properties = new HashMap<>();
        numbers.onUpdateManagedLedgerInfo(properties);
        return Long.parseLong(properties.get(MAX_LOCAL_TXN_ID));
    }
}
