package io.ackrecovery.pulsar.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.junit.jupiter.api.Test;

class FirstAppendsTest {

    private final List<Long> written = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> writes = new ArrayDeque<>();
    private final List<String> answered = new ArrayList<>();
    private boolean isClosed;
    private final FirstAppends appends = new FirstAppends("log", this::write, () -> isClosed, delay -> Runnable::run);

    @Test
    void eachLedgerIsStoredOnceAndTheAnswersKeepTheirOrder() {
        append(3, 0);
        append(3, 1);
        append(4, 0);
        append(4, 1);
        assertThat(answered).isEmpty();

        writes.remove().complete(null);
        assertThat(answered).containsExactly("3:0", "3:1");
        writes.remove().complete(null);
        append(4, 2);

        assertThat(answered).containsExactly("3:0", "3:1", "4:0", "4:1", "4:2");
        assertThat(written).containsExactly(3L, 4L);
    }

    @Test
    void aRecordInTheLogFailsOnlyWhenTheLogIsClosed() {
        CompletableFuture<?> first = append(3, 0);
        CompletableFuture<?> second = append(3, 1);

        writes.remove().completeExceptionally(new IllegalStateException("down"));
        assertThat(first).isNotDone();
        isClosed = true;
        writes.remove().completeExceptionally(new IllegalStateException("down"));

        assertThat(List.of(first, second)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(writes).isEmpty();
    }

    @Test
    void aFullQueueRefusesARecordBeforeItIsWritten() {
        for (int entry = 0; entry < FirstAppends.MAX_WAITING; entry++) {
            append(3, entry);
        }

        assertThat(appends.append(() -> {
                    throw new AssertionError("written");
                }))
                .isCompletedExceptionally();
        writes.remove().complete(null);
        assertThat(answered).hasSize(FirstAppends.MAX_WAITING);
    }

    private CompletableFuture<?> write(long ledger) {
        CompletableFuture<Void> write = new CompletableFuture<>();
        written.add(ledger);
        writes.add(write);
        return write;
    }

    private CompletableFuture<?> append(long ledger, long entry) {
        Position position = PositionFactory.create(ledger, entry);
        return appends.append(() -> completedFuture(position)).thenAccept(at -> answered.add(at.toString()));
    }
}
