package io.ackrecovery.pulsar.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FirstAppendsTest {

    private final List<Long> written = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> writes = new ArrayDeque<>();
    private boolean isClosed;
    private final FirstAppends appends = new FirstAppends("log", this::write, () -> isClosed, delay -> Runnable::run);

    @Test
    void eachLedgerIsStoredOnce() {
        appends.onAppended(3);
        appends.onAppended(3);
        writes.remove().complete(null);
        appends.onAppended(3);
        appends.onAppended(4);
        writes.remove().complete(null);
        appends.onAppended(3);

        assertThat(written).containsExactly(3L, 4L);
    }

    @Test
    void ofTheLedgersThatBeginDuringAWriteOnlyTheNewestIsStored() {
        appends.onAppended(3);
        appends.onAppended(4);
        appends.onAppended(5);
        assertThat(written).containsExactly(3L);

        writes.remove().complete(null);
        writes.remove().complete(null);

        assertThat(written).containsExactly(3L, 5L);
    }

    @Test
    void aFailedWriteIsRepeatedWithTheNewestLedgerUntilTheLogIsClosed() {
        appends.onAppended(3);
        writes.remove().completeExceptionally(new IllegalStateException("down"));
        appends.onAppended(4);
        writes.remove().completeExceptionally(new IllegalStateException("down"));
        isClosed = true;
        writes.remove().completeExceptionally(new IllegalStateException("down"));

        assertThat(written).containsExactly(3L, 3L, 4L);
    }

    private CompletableFuture<?> write(long ledger) {
        CompletableFuture<Void> write = new CompletableFuture<>();
        written.add(ledger);
        writes.add(write);
        return write;
    }
}
