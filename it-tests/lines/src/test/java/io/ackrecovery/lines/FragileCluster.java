package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.net.BookieId;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.broker.ServiceConfiguration;

/** A broker on bookies that can lose their disks. Each ledger is written to all that run. Blocking. */
final class FragileCluster implements AutoCloseable {
    final BrokerCluster storage;
    final List<String> ids;
    final RunningBroker broker;
    final DiagnosisResource diagnosis;

    private final Path folder;

    FragileCluster(Path folder, int running, int ackQuorum) throws Exception {
        this(folder, running, ackQuorum, conf -> {});
    }

    FragileCluster(Path folder, int running, int ackQuorum, Consumer<ServiceConfiguration> settings) throws Exception {
        this(MetadataLayout.selected(), folder, running, ackQuorum, settings);
    }

    /** One further bookie is gone with its cookie, so that no tool counts it as down. */
    FragileCluster(
            MetadataLayout layout, Path folder, int running, int ackQuorum, Consumer<ServiceConfiguration> settings)
            throws Exception {
        this.folder = folder;
        storage = BrokerCluster.with(layout, running + 1, folder.resolve("data"));
        ids = storage.bookieIds();
        storage.stopBookie(running);
        broker = storage.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            SnapshotNamespace.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.setManagedLedgerCacheSizeMB(0);
            BrokerCluster.setCopies(conf, running);
            conf.setManagedLedgerDefaultAckQuorum(ackQuorum);
            settings.accept(conf);
        });
        destroyDisk(running);
        diagnosis = new DiagnosisResource(broker);
    }

    private void destroyDisk(int bookie) throws Exception {
        FileUtils.cleanDirectory(folder.resolve("data/bookies" + bookie).toFile());
        storage.bookKeeperStore()
                .delete("/ledgers/cookies/" + ids.get(bookie), Optional.empty())
                .get();
    }

    void replaceDisk(int bookie) throws Exception {
        storage.stopBookie(bookie);
        destroyDisk(bookie);
        storage.startBookie(bookie);
    }

    /** Unloads the topic and coordinator 0, and empties the first bookie. The last ledgers of the logs stay open. */
    void crash(String topic) throws Exception {
        List<LedgerMetadata> open = new ArrayList<>();
        for (ManagedLedger log : broker.broker()
                .getDefaultManagedLedgerFactory()
                .getManagedLedgers()
                .values()) {
            if (log.getName().equals(Coordinators.log(0)) || log.getName().endsWith("__transaction_pending_ack")) {
                open.add(metadata(log.getLedgersInfo().lastKey()));
            }
        }
        broker.unload(topic);
        Coordinators.of(broker.broker()).unload(0);
        for (LedgerMetadata ledger : open) {
            Pause.until(() -> metadata(ledger.getLedgerId()).isClosed());
            store(ledger);
        }
        replaceDisk(0);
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
                .replaceEnsembleEntry(0, List.of(BookieId.parse(ids.get(ids.size() - 1))))
                .build());
    }

    String audit(int exitCode, String... options) throws Exception {
        String[] arguments = Stream.concat(
                        Stream.of("audit", storage.connectOption(folder), "--connect-timeout=1m"), Stream.of(options))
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
        try (storage) {
            broker.close();
        }
    }
}
