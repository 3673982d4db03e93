package io.ackrecovery.log.bookkeeper;

import static io.ackrecovery.log.bookkeeper.RealLogs.READS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What the queues of reads know about a log: its size in bytes, and the namespace of a topic. */
class LogPriorityTest {
    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    @Test
    void countsOnlyWhatIsLeftToRead() {
        LedgerChain chain = chain(ledger(1, 10, 5_000), ledger(2, 10, 1_000), ledger(3, 2, 2_000_000));

        assertThat(chain.bytes(new LogPosition(2, 4))).isEqualTo(2_000_600);
        assertThat(chain.bytes(chain.end().next())).isZero();
    }

    @Test
    void aLedgerWithoutASizeCountsWithTheAverageOfTheOthers() {
        LedgerChain chain = chain(ledger(1, 10, 10_000_000), ledger(2, 5, 0));

        assertThat(chain.bytes(new LogPosition(2, 0))).isEqualTo(5_000_000);
    }

    @Test
    void logsWithoutAnySizeAreOrderedByTheirEntries() {
        LogPosition first = new LogPosition(1, 0);

        assertThat(chain(ledger(1, 5, 0)).bytes(first))
                .isPositive()
                .isLessThan(chain(ledger(1, 6, 0)).bytes(first));
    }

    @Test
    void anOpenLedgerCountsWithItsOwnEntries() {
        String name = "tenant/ns/persistent/open";
        logs.write(name, 1, 10);
        try (Writer writer = logs.writer(name)) {
            IntStream.range(0, 5).forEach(entry -> writer.append(new byte[100_000]));
            LogParts topic = new LogParts(
                    writer.managedLedger(),
                    null,
                    logs.factory.getMetaStore(),
                    logs.client,
                    BatchReads.through(logs.client, READS));
            ReadOnlyLogs others = new ReadOnlyLogs(logs.factory.getMetaStore(), logs.client, logs.config(), READS);

            assertThat(List.of(
                            logs.over(writer),
                            Answers.of(ManagedLedgerLog.ofTopic(topic, LogPosition.EARLIEST, Set.of(), Losses.NONE)),
                            Answers.of(others.open(name, Set.of()))))
                    .extracting(LogPriorityTest::bytesOf)
                    .containsOnly(501_000L);
        }
    }

    @Test
    void onlyTheTopicsOfOneNamespaceShareAReplayThreadOfStock() {
        BatchReads batches = BatchReads.through(logs.client, READS);
        LedgerOpener topics = LedgerOpener.ofMessages(logs.client, logs::config, batches);
        LedgerOpener others = new LedgerOpener(logs.client, logs.config(), batches);

        assertThat(namespaceOf(topics, "tenant/ns/persistent/a"))
                .isPresent()
                .isEqualTo(namespaceOf(topics, "tenant/ns/persistent/b%2Fc"))
                .isNotEqualTo(namespaceOf(topics, "other/ns/persistent/a"));
        assertThat(namespaceOf(others, "tenant/ns/persistent/a-sub__transaction_pending_ack"))
                .isEmpty();
    }

    private static Optional<String> namespaceOf(LedgerOpener opener, String log) {
        return opener.lane(log, 1).priority().namespace();
    }

    private static long bytesOf(PendingAckLog log) {
        return ((BookKeeperLog) log).chain().bytes(log.first());
    }

    private static Ledger ledger(long id, long entries, long bytes) {
        return new Ledger(id, entries, bytes, 0, Optional.empty());
    }

    private static LedgerChain chain(Ledger... ledgers) {
        Ledger last = ledgers[ledgers.length - 1];
        return new LedgerChain("log", new LogPosition(last.id(), last.entries() - 1), List.of(ledgers));
    }
}
