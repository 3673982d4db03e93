package io.ackrecovery.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.bookkeeper.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmbeddedBookKeeperTest {
    private static final String LOG = "tenant/ns/persistent/log";

    @TempDir
    Path directory;

    private static Set<String> nonDaemonThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.isAlive() && !thread.isDaemon())
                .map(Thread::getName)
                .collect(Collectors.toSet());
    }

    @Test
    void reusesAPersistentDataDirectory() throws Exception {
        try (EmbeddedBookKeeper first =
                EmbeddedBookKeeper.builder().bookies(2).dataDirectory(directory).start()) {
            ManagedLedgerFactoryImpl factory = first.newManagedLedgerFactory(first.newClient());
            try (Writer writer = new Writer(factory, LOG, first.config(100))) {
                writer.append(new byte[] {1});
                writer.append(new byte[] {2});
            }
        }

        try (EmbeddedBookKeeper second =
                EmbeddedBookKeeper.builder().bookies(2).dataDirectory(directory).start()) {
            BookKeeper client = second.newClient();
            ManagedLedgerLogs logs = new ManagedLedgerLogs(
                    second.newManagedLedgerFactory(client), client, log -> second.config(100), ReadSettings.DEFAULT);
            PendingAckLog log = Answers.of(logs.open(LOG, Set.of()));

            assertThat(Answers.readAll(log))
                    .extracting(entry -> entry.payload()[0])
                    .containsExactly((byte) 1, (byte) 2);
            Answers.of(log.close());
        }
    }

    @Test
    void keepsNoFileOpenForEachLedger() throws Exception {
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        try (EmbeddedBookKeeper bookKeeper =
                EmbeddedBookKeeper.builder().bookies(1).start()) {
            BookKeeper client = bookKeeper.newClient();
            List<LedgerHandle> ledgers = new ArrayList<>();
            while (ledgers.size() < EmbeddedBookie.MAX_OPEN_INDEXES + 100) {
                LedgerHandle ledger = client.createLedger(1, 1, BookKeeper.DigestType.CRC32C, new byte[0]);
                ledger.addEntry(new byte[] {1});
                ledgers.add(ledger);
            }
            // The stop writes the index file of each ledger, and a read then opens it.
            bookKeeper.stopAllBookies();
            bookKeeper.startAllBookies();
            BookKeeper reader = bookKeeper.newClient();
            long before = system.getOpenFileDescriptorCount();

            for (LedgerHandle ledger : ledgers) {
                assertThat(reader.openLedgerNoRecovery(ledger.getId(), BookKeeper.DigestType.CRC32C, new byte[0])
                                .readUnconfirmedEntries(0, 0)
                                .nextElement()
                                .getEntry())
                        .containsExactly(1);
            }

            assertThat(system.getOpenFileDescriptorCount() - before).isLessThan(EmbeddedBookie.MAX_OPEN_INDEXES);
        }
    }

    @Test
    void rejectsMetadataOfOtherBookies(@TempDir Path other) throws Exception {
        String url = "rocksdb://" + directory.resolve("metadata").toAbsolutePath();
        EmbeddedBookKeeper.builder().bookies(1).dataDirectory(directory).start().close();

        assertThatThrownBy(() -> EmbeddedBookKeeper.builder()
                        .bookies(2)
                        .dataDirectory(other)
                        .metadataUrl(url)
                        .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("metadata at " + url + " belongs to other bookies: use a new path");

        try (EmbeddedBookKeeper owner =
                EmbeddedBookKeeper.builder().bookies(1).dataDirectory(directory).start()) {
            assertThat(owner.metadataStore().getChildren("/ledgers/cookies").join())
                    .containsExactly("bookie-0");
        }
    }

    @Test
    void namesADataDirectoryThatIsInUse() throws Exception {
        try (EmbeddedBookKeeper first =
                EmbeddedBookKeeper.builder().bookies(1).dataDirectory(directory).start()) {
            assertThat(first.bookies()).isEqualTo(1);

            assertThatThrownBy(() -> EmbeddedBookKeeper.builder()
                            .bookies(1)
                            .dataDirectory(directory)
                            .start())
                    .isInstanceOf(LogUnavailable.class)
                    .hasMessageContaining(directory.toString());
        }
    }

    @Test
    void namesAnUnreachableMetadataStore() {
        String url = "zk:127.0.0.1:1/nowhere";

        assertThatThrownBy(() -> EmbeddedBookKeeper.builder()
                        .metadataUrl(url)
                        .connectTimeout(Duration.ofMillis(500))
                        .start())
                .isInstanceOf(LogUnavailable.class)
                .hasMessageContaining(url);
    }

    /** Ignores threads that other tests left behind: Pulsar's library does not stop them if a connection fails. */
    @Test
    void closesAndLeavesNoNonDaemonThread() throws Exception {
        Set<String> before = nonDaemonThreads();
        EmbeddedBookKeeper bookKeeper = EmbeddedBookKeeper.builder().bookies(3).start();
        bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());

        bookKeeper.close();
        bookKeeper.close();

        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() -> assertThat(nonDaemonThreads())
                        .filteredOn(thread -> !before.contains(thread))
                        .isSubsetOf("main", "awaitility-thread"));
    }

    @Test
    void restartsABookieOnTheSamePort() throws Exception {
        try (EmbeddedBookKeeper bookKeeper =
                EmbeddedBookKeeper.builder().bookies(1).start()) {
            bookKeeper.stopBookie(0);
            bookKeeper.stopBookie(0);
            bookKeeper.startBookie(0);
            bookKeeper.startBookie(0);
            ManagedLedgerFactoryImpl factory = bookKeeper.newManagedLedgerFactory(bookKeeper.newClient());

            try (Writer writer = new Writer(factory, LOG, bookKeeper.config(10))) {
                assertThat(writer.append(new byte[1]).entryId()).isZero();
            }
        }
    }

    @Test
    void rejectsZeroBookies() {
        assertThatThrownBy(() -> EmbeddedBookKeeper.builder().bookies(0).start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("bookies must be 1 to 16");
    }
}
