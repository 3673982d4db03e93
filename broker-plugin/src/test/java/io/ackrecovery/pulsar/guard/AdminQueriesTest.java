package io.ackrecovery.pulsar.guard;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.junit.jupiter.api.Test;

class AdminQueriesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String TOPIC = "persistent://shop/live/orders";

    private final TxnMeta transaction = mock();
    private CompletableFuture<TxnMeta> stored = completedFuture(transaction);
    private CompletableFuture<Optional<String>> left = completedFuture(Optional.of(TOPIC));

    @Test
    void refusesAQueryThatWouldReachANamespaceThatHasLeft() {
        assertThat(onWebThread(this::internalGetTransactionMetadata))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining(TOPIC);
    }

    @Test
    void answersTheCheckOfTheOwnerBeforeAnAbort() {
        assertThat(onWebThread(this::validateTxnOwnerOrSuperUserAccessAsync)).isCompletedWithValue(transaction);
    }

    @Test
    void answersIfThePoliciesCannotBeRead() {
        left = failedFuture(new IllegalStateException());

        assertThat(onWebThread(this::internalGetTransactionMetadata)).isCompletedWithValue(transaction);
    }

    @Test
    void answersIfTheReadOfThePoliciesHangs() {
        left = new CompletableFuture<>();

        assertThat(onWebThread(this::internalGetTransactionMetadata))
                .succeedsWithin(PATIENCE)
                .isSameAs(transaction);
    }

    @Test
    void keepsTheCoordinatorsFailure() {
        Exception unknown = new IllegalArgumentException();
        stored = failedFuture(unknown);

        assertThat(onWebThread(this::internalGetTransactionMetadata))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .isSameAs(unknown);
    }

    // These three have the names of Pulsar's methods.
    private CompletableFuture<TxnMeta> internalGetTransactionMetadata() {
        return getTxnMeta();
    }

    private CompletableFuture<TxnMeta> validateTxnOwnerOrSuperUserAccessAsync() {
        return getTxnMeta();
    }

    private CompletableFuture<TxnMeta> getTxnMeta() {
        return new AdminQueries(any -> left).onRead(stored);
    }

    private static CompletableFuture<TxnMeta> onWebThread(Supplier<CompletableFuture<TxnMeta>> request) {
        return CompletableFuture.supplyAsync(request, task -> new Thread(task, "pulsar-web-1").start())
                .join();
    }
}
