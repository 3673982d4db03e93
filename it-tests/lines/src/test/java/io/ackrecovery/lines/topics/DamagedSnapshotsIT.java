package io.ackrecovery.lines.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.SnapshotNamespace.Fate;
import io.ackrecovery.lines.fixtures.SnapshotNamespace.Loss;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stock broker writes snapshots, and a ledger of them is lost. The commands that the audit prints repair that. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DamagedSnapshotsIT {

    @TempDir
    private Path folder;

    @AutoClose
    private BrokerCluster cluster;

    private final List<Case> cases = List.of(
            new Case("ledger", Fate.LOST_LEDGER, false, false),
            new Case("partition", Fate.LOST_LEDGER, true, false),
            new Case("compacted", Fate.LOST_COMPACTED_LEDGER, false, false),
            new Case("indexes", Fate.LOST_LEDGER, false, true));

    /** Pulsar drops this ledger without an error, so no load waits. */
    private final Case lastLedger = new Case("last", Fate.LOST_LAST_LEDGER, false, false);

    private final List<Case> all =
            Stream.concat(cases.stream(), Stream.of(lastLedger)).toList();
    private final Map<Case, Loss> losses = new HashMap<>();

    /** Has the topics "busy", "plain", and "idle", which nothing loads before the repair. */
    private record Case(String name, Fate fate, boolean partitioned, boolean segmented) {

        SnapshotNamespace on(RunningBroker broker) {
            broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(segmented);
            return new SnapshotNamespace(broker, "public/" + name);
        }
    }

    @Test
    void thePrintedRepairDeliversNoAbortedMessage() throws Exception {
        cluster = new BrokerCluster();
        SnapshotNamespace.stopGarbageCollection(cluster);
        try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, SnapshotNamespace::configure)) {
            for (Case each : all) {
                write(stock, each);
            }
        }
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, SnapshotNamespace::configure)) {
            SnapshotReaders readers = new SnapshotReaders(ours.broker());
            ours.withStockBuffers(
                    () -> assertCannotLoad(ours, cases.get(0).on(ours).topic("busy")));
            for (Case each : cases) {
                assertOnlyTheFirstLoadWaits(ours, readers, each);
            }
            repair(ours);
            for (Case each : all) {
                assertRepaired(ours, each);
            }
            assertThat(audit(0).root().get("logs")).noneMatch(log -> log.hasNonNull("snapshot"));
        }
        try (RunningBroker stock = cluster.run(BrokerCluster.STOCK, SnapshotNamespace::configure)) {
            for (Case each : all) {
                assertDeliversCommitted(stock, each.on(stock).topic("busy"));
                assertDeliversCommitted(stock, each.on(stock).topic("idle"));
            }
        }
    }

    private void write(RunningBroker stock, Case each) throws Exception {
        SnapshotNamespace namespace =
                SnapshotNamespace.create(stock, each.on(stock).name(), each.partitioned());
        String busy = namespace.write("busy");
        namespace.rollOver();
        SnapshotNamespace.takeSnapshot(stock, busy);
        namespace.write("idle");
        namespace.writePlain("plain");
        losses.put(each, namespace.suffer(each.fate()).orElseThrow());
    }

    private static void assertCannotLoad(RunningBroker broker, String topic) throws Exception {
        assertThat(SnapshotNamespace.load(broker, topic).getTransactionBuffer().checkIfTBRecoverCompletely())
                .failsWithin(Pause.TIMEOUT)
                .withThrowableOfType(ExecutionException.class);
        Pause.until(() ->
                broker.broker().getBrokerService().getTopicReference(topic).isEmpty());
    }

    private void assertOnlyTheFirstLoadWaits(RunningBroker broker, SnapshotReaders readers, Case each)
            throws Exception {
        SnapshotNamespace namespace = each.on(broker);
        AtomicInteger reads = new AtomicInteger();
        try (LogLines lines = new LogLines()) {
            assertDeliversCommitted(broker, namespace.topic("busy"));
            readers.gate(name -> {
                reads.addAndGet(name.equals(namespace.name()) ? 1 : 0);
                return CompletableFuture.completedFuture(null);
            });
            broker.unload(namespace.topic("busy"));
            assertDeliversCommitted(broker, namespace.topic("busy"));
            assertDeliversCommitted(broker, namespace.topic("plain"));

            assertThat(reads).as("reads by Pulsar's reader in %s", each).hasValue(0);
            Loss loss = losses.get(each);
            assertThat(lines.all())
                    .filteredOn(line -> line.endsWith("topic=" + loss.topic() + " ledger=" + loss.ledger()))
                    .hasSize(1);
        }
    }

    private void repair(RunningBroker broker) throws Exception {
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        AuditDocument first = audit(2);
        assertThat(Loss.of(first)).containsExactlyInAnyOrderElementsOf(losses.values());
        for (Case each : all) {
            String idle = each.on(broker).topic("idle");
            assertThat(commands(first, each)).isNotEmpty().allMatch(command -> command.endsWith(idle));
            for (String command : commands(first, each)) {
                shell.paste(command);
            }
        }
        AuditDocument second = audit(2);
        for (Case each : cases) {
            assertThat(commands(second, each))
                    .containsExactly("pulsar-admin topics delete --force "
                            + losses.get(each).topic());
            shell.paste(commands(second, each).get(0));
        }
    }

    private List<String> commands(AuditDocument audit, Case each) {
        List<String> commands = new ArrayList<>();
        audit.root()
                .get("damagedSnapshots")
                .get(Loss.of(audit).indexOf(losses.get(each)))
                .get("commands")
                .forEach(command -> commands.add(command.asText()));
        return commands;
    }

    private void assertRepaired(RunningBroker broker, Case each) throws Exception {
        SnapshotNamespace namespace = each.on(broker);
        for (String topic : List.of(namespace.topic("idle"), namespace.topic("busy"))) {
            broker.unload(topic);
            assertDeliversCommitted(broker, topic);
            SnapshotNamespace.takeSnapshot(broker, topic);
            try (LogLines lines = new LogLines()) {
                broker.unload(topic);
                assertDeliversCommitted(broker, topic);
                assertThat(lines.all()).noneMatch(line -> line.contains(topic + " has no readable snapshot"));
            }
        }
        namespace.compact(losses.get(each).topic());
    }

    /** The aborted messages are the first in the topic. */
    private static void assertDeliversCommitted(RunningBroker broker, String topic) throws Exception {
        // The lookup of a consumer would load all topics of the bundle.
        SnapshotNamespace.load(broker, topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Exclusive)) {
            assertThat(TransactionClient.receive(consumer, SnapshotNamespace.COMMITTED.size()))
                    .as(topic)
                    .extracting(Message::getValue)
                    .isEqualTo(SnapshotNamespace.COMMITTED);
        }
    }

    private AuditDocument audit(int exitCode) throws Exception {
        try (JavaProcess process = JavaProcess.audit(
                Files.createTempDirectory(folder, "audit"), "--metadata-url", cluster.metadataUrl())) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isEqualTo(exitCode);
            return AuditDocument.of(process.out());
        }
    }
}
