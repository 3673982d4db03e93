package io.ackrecovery.lines.contained;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.awaitility.Awaitility;

/** A topic or coordinator with finished and open transactions in its logs. It starts unloaded. Blocking. */
abstract class LogOwner {

    private static final AtomicInteger IDS = new AtomicInteger(70_000);

    enum Kind {
        TOPIC,
        COORDINATOR;

        LogOwner write(RunningBroker broker) throws Exception {
            return this == TOPIC ? new OwningTopic(broker) : new OwningCoordinator(broker);
        }
    }

    final RunningBroker broker;

    /** A part of its name that no other name has. */
    final int id = IDS.incrementAndGet();

    /** A ledger of each log that its replay reads. */
    final List<Long> ledgers = new ArrayList<>();

    LogOwner(RunningBroker broker) {
        this.broker = broker;
    }

    static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        // Leaves messages after the snapshot.
        conf.setTransactionBufferSnapshotMinTimeInMillis(
                (int) Duration.ofHours(1).toMillis());
        conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "100ms");
        conf.getProperties().setProperty("ackRecoveryCheckpointInterval", "100ms");
    }

    abstract List<String> logs();

    /** Asks for the load as a client does, without waiting. */
    abstract void connect();

    /** The broker's object for this owner, if it is loaded and ready. */
    abstract Optional<?> ready();

    /** Checks what was replayed, and ends an open transaction. */
    abstract void use() throws Exception;

    /** Checks the load after {@link #use}, and removes the owner from the broker. */
    abstract void useAgainAndRemove() throws Exception;

    abstract void unload() throws Exception;

    /** Waits until it is ready and listed. Retries a log that is listed as stopped, and returns whether there was one. */
    boolean load() {
        AtomicBoolean wasStopped = new AtomicBoolean();
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .pollInterval(Duration.ofMillis(30))
                .untilAsserted(() -> {
                    connect();
                    List<String> phases = new ArrayList<>();
                    for (String log : logs()) {
                        RecoveryResource recovery = new RecoveryResource(broker, log);
                        String phase = recovery.get().path("phase").asText();
                        if (phase.equals("stopped") && !wasStopped.get()) {
                            recovery.retry();
                            wasStopped.set(true);
                        }
                        phases.add(phase);
                    }
                    assertThat(phases).containsOnly("recovered");
                    assertThat(ready()).isPresent();
                });
        return wasStopped.get();
    }
}
