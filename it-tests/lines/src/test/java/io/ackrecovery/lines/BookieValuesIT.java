package io.ackrecovery.lines;

import static io.ackrecovery.lines.BookiePod.JOURNAL;
import static io.ackrecovery.lines.BookiePod.LEDGERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bookie processes with the command of {@code bookie-values.yaml} lose volumes. Each test begins with the first start
 * of a new cluster of two bookies. Neither Helm nor Kubernetes runs.
 */
@EnabledIfSystemProperty(named = "ackrecovery.it.volumes", matches = "true")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class BookieValuesIT {

    private static final String[] INTEGRITY_CHECK = {
        "dataIntegrityChecking=true", "dataIntegrityStampMissingCookies=true"
    };

    private final int zooKeeperPort = FreePort.take();
    private final String metadataUri = "zk+hierarchical://127.0.0.1:" + zooKeeperPort + "/ledgers";
    private final List<BookiePod> pods = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private JavaProcess zooKeeper;
    private BookKeeper client;
    private BookiePod victim;
    private BookiePod partner;

    @BeforeEach
    void startCluster() throws Exception {
        startZooKeeper();
        ServerConfiguration conf =
                new ServerConfiguration().setMetadataServiceUri(metadataUri).setZkTimeout(30_000);
        assertThat(BookKeeperAdmin.initNewCluster(conf)).isTrue();
        victim = addPod();
        partner = addPod();
        pods.forEach(BookiePod::awaitRunning);
        client = new BookKeeper(new ClientConfiguration(conf)
                .setUseV2WireProtocol(true)
                .setAddEntryTimeout(30)
                .setReadEntryTimeout(30));
    }

    @AfterEach
    void stopCluster() throws Exception {
        try {
            client.close();
        } finally {
            pods.forEach(BookiePod::close);
            zooKeeper.close();
        }
    }

    @Test
    void killedAtEachStep() throws Exception {
        addPod().awaitRunning();
        ConfirmedEntries entries = new ConfirmedEntries(client, victim.id(), 200, 100);
        victim.kill();
        victim.detach(JOURNAL, LEDGERS);
        for (String step : List.of("Waiting until", "Replicating fragment", "Updated ZK", "Restored the copies")) {
            victim.start();
            // The previous step can have been the last one, if the kill came late.
            victim.awaitLog(step + "|Restored the copies|found no cookie");
            victim.kill();
        }
        startAndKillAfterStamp();

        entries.assertTwoCopies();
    }

    @Test
    void staysDownWithoutZooKeeperThePartnerOrASpareBookie() throws Exception {
        ConfirmedEntries entries = write();
        partner.stop();
        victim.kill();
        victim.detach(JOURNAL, LEDGERS);
        victim.start();
        assertStaysDown(victim, partner.id() + " is down too");
        assertThat(entries.tryToRecover()).isPositive();

        zooKeeper.close();
        victim.awaitLog("the metadata store is down|cannot read the metadata store");
        assertThat(victim.isStamped()).isFalse();
        startZooKeeper();

        partner.start();
        assertStaysDown(victim, "recover has failed");

        addPod().awaitRunning();
        victim.awaitRunning();
        entries.assertTwoCopies();
    }

    @Test
    void twoEmptyBookiesStayDownUntilOneHasItsVolumesAgain() throws Exception {
        addPod().awaitRunning();
        ConfirmedEntries entries = write();
        victim.kill();
        partner.kill();
        victim.detach(JOURNAL, LEDGERS);
        Path volumes = partner.detach(JOURNAL, LEDGERS);
        victim.start();
        partner.start();
        assertStaysDown(victim, partner.id() + " is down too");
        assertStaysDown(partner, victim.id() + " is down too");
        assertThat(entries.tryToRecover()).isPositive();

        partner.kill();
        partner.attach(volumes);
        partner.start();
        victim.awaitRunning();
        entries.assertTwoCopies();
    }

    @Test
    void onlyTheJournalOrOnlyTheLedgersAreLost() throws Exception {
        addPod().awaitRunning();
        for (String volume : List.of(JOURNAL, LEDGERS)) {
            ConfirmedEntries flushed = write();
            victim.stop();
            victim.start();
            victim.awaitRunning();
            ConfirmedEntries onlyInJournal = write();
            loseAndAwaitReturn(volume);

            flushed.assertTwoCopies();
            onlyInJournal.assertTwoCopies();
        }
    }

    @Test
    void twoGigabytesAreCopied() throws Exception {
        ConfirmedEntries entries = new ConfirmedEntries(client, victim.id(), 800, 64 << 10);
        addPod().awaitRunning();
        loseAndAwaitReturn(JOURNAL, LEDGERS);

        entries.assertTwoCopies();
    }

    /** The control, which shows that these tests can find a loss. */
    @Test
    void theIntegrityCheckLosesEntries() throws Exception {
        ConfirmedEntries entries = write();
        victim.stop();
        victim.detach(JOURNAL, LEDGERS);
        startAndKillAfterStamp(INTEGRITY_CHECK);

        long cut = entries.cut();
        System.out.println("Confirmed entries that were cut off: " + cut);
        assertThat(cut).isPositive();
    }

    /** The manual's way without a spare bookie. */
    @Test
    void aNewIdAtTheOldAddressIsSafeAfterTheWait() throws Exception {
        ConfirmedEntries entries = write();
        victim.stop();
        victim.detach(JOURNAL, LEDGERS);
        BookKeeperAdmin admin = new BookKeeperAdmin(client, new ClientConfiguration().setUseV2WireProtocol(true));
        BookiePod.await().until(() -> !admin.getAvailableBookies().contains(victim.id()));
        victim.start("bookieId=renamed");
        victim.awaitRunning();
        assertThat(entries.cut()).isZero();
        admin.recoverBookieData(victim.id());

        entries.assertTwoCopies();
    }

    private static void assertStaysDown(BookiePod pod, String reason) {
        pod.awaitLog("The bookie stays down: " + reason);
        assertThat(pod.isStamped()).isFalse();
    }

    private void startAndKillAfterStamp(String... settings) throws Exception {
        BookKeeperAdmin admin = new BookKeeperAdmin(client);
        victim.start(settings);
        BookiePod.await()
                .until(() -> victim.isStamped() && admin.getAllBookies().contains(victim.id()));
        victim.kill();
        victim.start(settings);
        victim.awaitRunning();
    }

    private void loseAndAwaitReturn(String... volumes) throws Exception {
        victim.kill();
        victim.detach(volumes);
        victim.start();
        victim.awaitRunning();
    }

    private ConfirmedEntries write() throws Exception {
        return new ConfirmedEntries(client, victim.id(), 5, 100);
    }

    private BookiePod addPod() throws IOException {
        BookiePod pod = new BookiePod(folder.resolve("bookie-" + pods.size()), metadataUri);
        pods.add(pod);
        return pod;
    }

    private void startZooKeeper() throws IOException {
        Path home = Files.createDirectories(folder.resolve("zookeeper"));
        Files.writeString(home.resolve("zoo.cfg"), """
                dataDir=data
                clientPort=%d
                clientPortAddress=127.0.0.1
                tickTime=2000
                admin.enableServer=false
                """.formatted(zooKeeperPort));
        zooKeeper = JavaProcess.server(home, List.of(), "org.apache.zookeeper.server.ZooKeeperServerMain", "zoo.cfg");
    }
}
