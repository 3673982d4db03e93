package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class BatchReadsTest {
    private static final ReadSettings READS =
            new ReadSettings(true, Duration.ofMillis(500), Duration.ofSeconds(1), 0, Long.MAX_VALUE, Long.MAX_VALUE);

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

    private static LedgerMetadata metadata() {
        return Answers.of(logs.client.getLedgerMetadata(ledger));
    }

    private static CompletableFuture<Optional<BookKeeper>> clientFor(BatchReads batches) {
        return clientFor(batches, 101);
    }

    private static CompletableFuture<Optional<BookKeeper>> clientFor(BatchReads batches, int entries) {
        return batches.clientFor(new Ledger(ledger, entries, 0, 0, Optional.empty()), metadata(), logs.client);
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

        assertThat(Answers.of(clientFor(batches))).containsSame(own);
        assertThat(Answers.of(clientFor(batches))).containsSame(own);
        assertThat(created).hasValue(1);

        batches.close();

        await().until(() -> own.getClientCtx().isClientClosed());
        assertThat(Answers.of(clientFor(batches))).isEmpty();
    }

    @Test
    void readsEntryByEntryUntilAClientIsCreated() {
        AtomicInteger attempts = new AtomicInteger();
        BatchReads batches = new BatchReads(
                READS,
                () -> attempts.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new IllegalStateException("not yet"))
                        : CompletableFuture.completedFuture(logs.client));

        assertThat(Answers.of(clientFor(batches))).isEmpty();
        assertThat(Answers.of(clientFor(batches))).isPresent();
    }

    @Test
    void noReadWaitsForTheClient() {
        String name = "it/ns/persistent/no-batch-client";
        List<LogPosition> written = logs.write(name, 1, 150);
        BatchReads batches = new BatchReads(new ReadSettings(true, Duration.ofHours(1)), CompletableFuture::new);
        ReadOnlyLogs readOnly = new ReadOnlyLogs(logs.factory.getMetaStore(), logs.client, logs.config(), batches);

        assertThat(Answers.positions(Answers.readAll(Answers.of(readOnly.open(name, Set.of())))))
                .isEqualTo(written);
    }

    @Test
    void probesAnUnresponsiveBookieAgain() throws Exception {
        BatchReads batches = BatchReads.through(logs.client, READS);
        BookieId bookie = metadata().getEnsembleAt(0).get(0);
        logs.bookKeeper.stopAllBookies();
        try {
            assertThat(Answers.of(batches.probe(logs.client, bookie))).isFalse();
            assertThat(batches.supports(bookie)).isFalse();
        } finally {
            logs.bookKeeper.startAllBookies();
        }

        await().until(() -> Answers.of(batches.probe(logs.client, bookie)) && batches.supports(bookie));
    }

    @Test
    void readsAShortLedgerInBatchesOnlyWithASeparateClient() {
        assertThat(Answers.of(clientFor(BatchReads.through(logs.client, READS), 100)))
                .isEmpty();
        try (BatchReads separate = new BatchReads(READS, () -> CompletableFuture.completedFuture(newClient()))) {
            assertThat(Answers.of(clientFor(separate, 4))).isEmpty();
            assertThat(clientFor(separate, 5))
                    .as("without a request to the metadata store")
                    .isCompletedWithValueMatching(Optional::isPresent);
        }
    }

    @Test
    void keepsTheProbesOfAPreparedClientValid() {
        BookKeeper own = newClient();
        BookieId bookie = metadata().getEnsembleAt(0).get(0);
        ReadSettings patient =
                new ReadSettings(true, Duration.ofSeconds(20), READS.batchRecheck(), 0, Long.MAX_VALUE, Long.MAX_VALUE);
        try (BatchReads batches = new BatchReads(patient, () -> CompletableFuture.completedFuture(own))) {
            Answers.of(batches.prepare());
            assertThat(metadata().getEnsembleAt(0)).allMatch(batches::supports);
            CompletableFuture<Boolean> first = batches.probe(own, bookie);

            await().until(() -> !batches.probe(own, bookie).equals(first));

            assertThat(batches.supports(bookie)).isTrue();
            await().during(READS.batchRecheck().multipliedBy(2)).until(() -> batches.supports(bookie));
        }
    }

    @Test
    void triesAgainForTheFirstLedgerIfThePreparationFails() {
        AtomicInteger attempts = new AtomicInteger();
        BatchReads batches = new BatchReads(READS, () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("not yet");
            }
            return CompletableFuture.completedFuture(logs.client);
        });

        Answers.of(batches.prepare());

        assertThat(Answers.of(clientFor(batches))).isPresent();
        assertThat(attempts).hasValue(2);
    }

    @Test
    void createsNoClientIfBatchesAreDisabled() {
        BatchReads batches = new BatchReads(READS.withoutBatches(), () -> {
            throw new AssertionError("created a client");
        });

        Answers.of(batches.prepare());
        assertThat(Answers.of(clientFor(batches))).isEmpty();
    }
}
