package io.ackrecovery.faults;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** Injects faults into a cluster. */
final class Faults {

    /** Right after a fault, brokers often refuse commands. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final ReplayedLog replayed;
    private final DamagedLog damaged;
    private final StalledWrites stalled;

    Faults(PulsarCluster cluster, PulsarAdmin admin, ReplayedLog replayed, DamagedLog damaged, StalledWrites stalled) {
        this.cluster = cluster;
        this.admin = admin;
        this.replayed = replayed;
        this.damaged = damaged;
        this.stalled = stalled;
    }

    /**
     * Returns when the fault is over.
     *
     * @throws PulsarAdminException if the brokers refuse a command for {@link #COMMAND_TIMEOUT}
     */
    void inject(Fault fault) throws Exception {
        switch (fault.kind()) {
            case KILL -> {
                cluster.kill(fault.target());
                awaitEnd(fault);
                cluster.start(fault.target());
            }
            case FREEZE -> {
                cluster.signal(fault.target(), "STOP");
                awaitEnd(fault);
                cluster.signal(fault.target(), "CONT");
            }
            case SLOW_BOOKIE -> slowDown(fault);
            case WIPE_BOOKIE -> {
                cluster.kill(fault.target());
                cluster.wipe(fault.target());
                awaitEnd(fault);
                cluster.start(fault.target());
                // If its first start is interrupted, a bookie can have its cookie on disk only, and never starts again.
                cluster.awaitPort(fault.target());
            }
            case FULL_DISK -> {
                Path filler = cluster.fillDisk(fault.target());
                awaitEnd(fault);
                Files.delete(filler);
            }
            case PARTITION -> {
                cluster.hosts().cut(fault.targets(), fault.others());
                awaitEnd(fault);
                cluster.hosts().reconnect();
            }
            case LOSE_LEDGER -> {
                damaged.loseLedger();
                repeatIfRefused(() -> admin.topics().unload(DamagedLog.TOPIC));
            }
            case UNLOAD -> repeatIfRefused(() -> admin.topics().unload(fault.target()));
            case UNLOAD_REPLAY -> repeatIfRefused(() -> replayed.unloadDuringReplay(new SplittableRandom(fault.at())));
            case MOVE_BUNDLE -> repeatIfRefused(() -> moveBundle(fault.target()));
            case ROLLING_RESTART -> restartBrokers();
            case CHANGE_PROVIDER -> {
                changeProvider();
                changeProvider();
            }
            case READ_ONLY -> stalled.makeReadOnly(fault);
            case HANG_BOOKIE -> stalled.hang(fault);
        }
    }

    interface Command {
        void run() throws Exception;
    }

    static void repeatIfRefused(Command command) throws Exception {
        long end = System.nanoTime() + COMMAND_TIMEOUT.toNanos();
        while (true) {
            try {
                command.run();
                return;
            } catch (PulsarAdminException refused) {
                if (System.nanoTime() > end) {
                    throw refused;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    private static void awaitEnd(Fault fault) throws InterruptedException {
        TimeUnit.SECONDS.sleep(fault.seconds());
    }

    /** The bookie runs for a tenth of the time. */
    private void slowDown(Fault fault) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(fault.seconds());
        while (System.nanoTime() < end) {
            cluster.signal(fault.target(), "STOP");
            TimeUnit.MILLISECONDS.sleep(250);
            cluster.signal(fault.target(), "CONT");
            TimeUnit.MILLISECONDS.sleep(30);
        }
    }

    private void moveBundle(String topic) throws PulsarAdminException {
        String owner = cluster.brokerOf(admin.lookups().lookupTopic(topic));
        String next = PulsarCluster.BROKERS.stream()
                .filter(broker -> !broker.equals(owner))
                .findFirst()
                .orElseThrow();
        admin.namespaces()
                .unloadNamespaceBundle("public/default", admin.lookups().getBundleRange(topic), cluster.brokerId(next));
    }

    private void restartBrokers() throws Exception {
        for (String broker : PulsarCluster.BROKERS) {
            cluster.stop(broker);
            cluster.start(broker);
            cluster.awaitReady();
        }
    }

    private void changeProvider() throws Exception {
        for (String broker : PulsarCluster.BROKERS) {
            if (cluster.provider(broker).equals("ours")) {
                cluster.stop(broker);
                cluster.use(broker, "stock");
            } else {
                // An orderly shutdown loses commits (COMMIT_NOT_SENT), which would spoil the rest of the run.
                cluster.kill(broker);
                cluster.use(broker, "ours");
            }
            cluster.start(broker);
            cluster.awaitReady();
        }
    }
}
