package io.ackrecovery.pulsar.operations.hanging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.junit.jupiter.api.Test;
import org.mockito.MockedStatic;

/** What the report says if the periodic check has no current result. */
class BrokerTransactionsTest {

    private final PulsarService broker = mock(PulsarService.class, RETURNS_MOCKS);
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void aFailedCheckIsNotExamined() {
        when(broker.getState()).thenThrow(new IllegalStateException("broken"));
        try (BrokerTransactions transactions = start(Duration.ofMillis(100))) {
            // The second check begins when the failure of the first is in the report.
            verify(broker, timeout(30_000).atLeast(2)).getState();
            assertThat(transactions.report().notExamined())
                    .singleElement()
                    .asString()
                    .contains("hanging transactions, whose last check has failed: ", "broken");
        }
    }

    @Test
    void anOverdueCheckIsNotExamined() {
        try (BrokerTransactions transactions = start(Duration.ofHours(1))) {
            nanos.set(Duration.ofMinutes(65).toNanos());
            assertThat(transactions.report().notExamined()).isEmpty();

            nanos.set(Duration.ofMinutes(66).toNanos());
            assertThat(transactions.report().notExamined())
                    .containsExactly("hanging transactions, whose check is overdue");
        }
    }

    private BrokerTransactions start(Duration interval) {
        HangingSettings settings =
                new HangingSettings(true, interval, Duration.ofMinutes(1), 100, 10, 100, Duration.ofSeconds(10));
        Clocks clocks = new Clocks(InstantSource.system(), nanos::get);
        try (MockedStatic<Clocks> factory = mockStatic(Clocks.class)) {
            factory.when(() -> Clocks.of(any())).thenReturn(clocks);
            BrokerTransactions transactions = new BrokerTransactions(
                    broker,
                    settings,
                    InstantSource.system(),
                    mock(),
                    Stream::empty,
                    mock(),
                    "/api",
                    1024,
                    caller -> false);
            transactions.start(false, List.of());
            return transactions;
        }
    }
}
