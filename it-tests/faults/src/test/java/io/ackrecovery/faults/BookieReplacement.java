package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The ways in which an operator brings a stopped bookie back with empty disks, at its old address. */
record BookieReplacement(PulsarCluster cluster) {

    private static final String SHELL = "bookkeeper shell ";

    void underNewId(String bookie) throws Exception {
        cluster.awaitUnregistered(bookie);
        decommission(bookie, cluster.bookieId(bookie));
        cluster.rename(bookie);
        startEmpty(bookie);
    }

    /** The manual's way without a spare bookie. */
    void underNewIdFirst(String bookie) throws Exception {
        cluster.awaitUnregistered(bookie);
        String old = cluster.bookieId(bookie);
        cluster.rename(bookie);
        startEmpty(bookie);
        decommission(bookie, old);
    }

    void underOldId(String bookie) throws Exception {
        cluster.awaitUnregistered(bookie);
        restartBrokers();
        decommission(bookie, cluster.bookieId(bookie));
        startEmpty(bookie);
    }

    /** The steps of the manual and the Helm values of 1.4.0, which lose messages. */
    void underOldIdWithoutRestart(String bookie) throws Exception {
        cluster.awaitUnregistered(bookie);
        // It fails if a ledger is deleted meanwhile.
        PulsarCluster.awaitRecovery()
                .atMost(PulsarCluster.START)
                .untilAsserted(() -> cluster.bookKeeperShell(
                        bookie, "recover", "--force", "--deleteCookie", cluster.bookieId(bookie)));
        startEmpty(bookie);
    }

    void restartBrokers() throws Exception {
        for (String broker : PulsarCluster.BROKERS) {
            cluster.stop(broker);
            cluster.startAndAwait(List.of(broker));
        }
        say("The brokers have restarted in turn.");
    }

    /** The first command of BookKeeper's shell below this heading of the manual's page on replacing a bookie. */
    static String commandOf(String heading, String id) throws IOException {
        String page = Files.readString(Path.of("../../../docs/lost-disk.md"));
        return commandIn(page.substring(page.indexOf("# " + heading + "\n"))).replace(" ID", " " + id);
    }

    /** Runs the first command of BookKeeper's shell in this text on the host of that bookie. Returns its output. */
    String paste(String bookie, String text) throws Exception {
        return cluster.bookKeeperShell(
                bookie, commandIn(text).substring(SHELL.length()).split(" ", -1));
    }

    private static String commandIn(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(SHELL))
                .findFirst()
                .orElseThrow();
    }

    private void decommission(String bookie, String id) throws Exception {
        paste(bookie, commandOf("After a loss", id));
    }

    private void startEmpty(String bookie) throws Exception {
        cluster.empty(bookie);
        cluster.startAndAwait(List.of(bookie));
        say("%s is back empty, as %s.", bookie, cluster.bookieId(bookie));
    }
}
