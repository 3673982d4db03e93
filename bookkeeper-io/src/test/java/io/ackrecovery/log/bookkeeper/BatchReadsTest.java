package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BookKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class BatchReadsTest {
    private static final ReadSettings READS = new ReadSettings(true, Duration.ofMillis(500), Duration.ofSeconds(1));

    private static RealLogs logs;
    private static long ledger;

    @BeforeAll
    static void start() {
        logs = RealLogs.start();
        LogPosition first = logs.write("it/ns/persistent/batches", 1, 10).get(0);
        ledger = first.ledgerId();
    }

    @AfterAll
    static void stop() {
        logs.close();
    }

    private static BookKeeper newClient() {
        try {
            return logs.bookKeeper.newClient();
        } catch (Exception failed) {
            throw new IllegalStateException("no client", failed);
        }
    }

    @Test
    void createsOneClientAndClosesIt() {
        AtomicInteger created = new AtomicInteger();
        BookKeeper own = newClient();
        BatchReads batches = new BatchReads(READS, () -> {
            created.incrementAndGet();
            return CompletableFuture.completedFuture(own);
        });

        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).containsSame(own);
        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).containsSame(own);
        assertThat(created).hasValue(1);

        batches.close();

        await().until(() -> own.getClientCtx().isClientClosed());
        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isEmpty();
    }

    @Test
    void readsEntryByEntryUntilAClientIsCreated() {
        AtomicInteger attempts = new AtomicInteger();
        BatchReads batches = new BatchReads(
                READS,
                () -> attempts.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new IllegalStateException("not yet"))
                        : CompletableFuture.completedFuture(logs.client));

        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isEmpty();
        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isPresent();
    }

    @Test
    void timesOutIfNoClientIsCreated() {
        BatchReads batches = new BatchReads(READS, CompletableFuture::new);

        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isEmpty();
    }

    @Test
    void probesAnUnresponsiveBookieAgain() throws Exception {
        BatchReads batches = BatchReads.through(logs.client, READS);
        logs.bookKeeper.stopAllBookies();
        try {
            assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isEmpty();
        } finally {
            logs.bookKeeper.startAllBookies();
        }

        await().until(() -> Answers.of(batches.clientFor(ledger, logs.client)).isPresent());
    }

    @Test
    void createsNoClientIfBatchesAreDisabled() {
        BatchReads batches = new BatchReads(READS.withoutBatches(), () -> {
            throw new AssertionError("created a client");
        });

        assertThat(Answers.of(batches.clientFor(ledger, logs.client))).isEmpty();
    }
}
