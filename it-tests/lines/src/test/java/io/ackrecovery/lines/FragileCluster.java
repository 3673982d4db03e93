package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.log.internal.loss.StoredLosses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.common.naming.TopicName;

/** A broker on bookies that can lose their disks. Each ledger is written to all that run. Blocking. */
final class FragileCluster implements AutoCloseable {
    final EmbeddedBookKeeper bookies;
    final RunningBroker broker;
    final DiagnosisResource diagnosis;
    private final LocalZooKeeper zooKeeper = new LocalZooKeeper();
    private final Path folder;

    /** One further bookie is gone with its cookie, so that no tool counts it as down. */
    FragileCluster(Path folder, int running, int ackQuorum) throws Exception {
        this.folder = folder;
        bookies = EmbeddedBookKeeper.builder()
                .bookies(running + 1)
                .dataDirectory(folder.resolve("data"))
                .metadataUrl(zooKeeper.url(""))
                .start();
        destroy(running);
        broker = BrokerCluster.runOn(zooKeeper.url(""), conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            SnapshotNamespace.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.setManagedLedgerCacheSizeMB(0);
            conf.setManagedLedgerDefaultEnsembleSize(running);
            conf.setManagedLedgerDefaultWriteQuorum(running);
            conf.setManagedLedgerDefaultAckQuorum(ackQuorum);
        });
        diagnosis = new DiagnosisResource(broker);
    }

    private void destroy(int bookie) throws Exception {
        bookies.stopBookie(bookie);
        FileUtils.deleteDirectory(folder.resolve("data/bookie-" + bookie).toFile());
        bookies.metadataStore()
                .delete("/ledgers/cookies/bookie-" + bookie, Optional.empty())
                .get();
    }

    void replaceDisk(int bookie) throws Exception {
        destroy(bookie);
        bookies.startBookie(bookie);
    }

    LedgerMetadata metadata(long ledger) throws Exception {
        return broker.broker().getBookKeeperClient().getLedgerMetadata(ledger).get();
    }

    /** The metadata that an open ledger had gives it the state that a crash of its writer leaves. */
    void store(LedgerMetadata ledger) throws Exception {
        LedgerManager ledgers = broker.broker().getBookKeeperClient().getLedgerManager();
        ledgers.writeLedgerMetadata(
                        ledger.getLedgerId(),
                        ledger,
                        ledgers.readLedgerMetadata(ledger.getLedgerId()).get().getVersion())
                .get();
    }

    /** Lets a ledger with one copy name the bookie that is gone, until {@link #store} gets the same metadata. */
    void lose(LedgerMetadata ledger) throws Exception {
        store(LedgerMetadataBuilder.from(ledger)
                .replaceEnsembleEntry(0, List.of(BookieId.parse("bookie-" + (bookies.bookies() - 1))))
                .build());
    }

    /** Records entries as gone, as a repair does. */
    static void giveUp(RunningBroker broker, String topic, long ledger, int from, int to) throws Exception {
        BitSet entries = new BitSet();
        entries.set(from, to);
        new StoredLosses(broker.broker().getLocalMetadataStore())
                .update(TopicName.get(topic).getPersistenceNamingEncoding(), losses -> losses.withGone(ledger, entries))
                .get();
    }

    String audit(int exitCode, String... options) throws Exception {
        String[] arguments = Stream.concat(
                        Stream.of("audit", "--metadata-url=" + zooKeeper.url(""), "--connect-timeout=1m"),
                        Stream.of(options))
                .toArray(String[]::new);
        try (JavaProcess process = JavaProcess.ackRecovery(Files.createTempDirectory(folder, "run"), arguments)) {
            int code = process.awaitExit();
            String output = String.join("\n", process.out());
            System.out.println(output);
            assertThat(code).as("%s %s", output, process.err()).isEqualTo(exitCode);
            return output;
        }
    }

    @Override
    public void close() throws IOException {
        try (zooKeeper;
                bookies) {
            broker.close();
        }
    }
}
