package io.ackrecovery.lines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** Two brokers with the plug-in, and an operator's tools. The near one has the coordinator and the short names. Blocking. */
record TwoBrokers(BrokerCluster cluster, RunningBroker near, RunningBroker far, OperatorShell shell, Path folder) {

    static final String NEAR = "persistent://public/default/";
    static final String FAR = "persistent://public/far/";
    static final int SEARCHED = 20;

    static TwoBrokers start(Path folder) throws Exception {
        return start(folder, Map.of());
    }

    /** With these settings of the plug-in. */
    static TwoBrokers start(Path folder, Map<String, String> settings) throws Exception {
        BrokerCluster cluster = new BrokerCluster();
        RunningBroker near = cluster.runOwnerOf("public/default", conf -> configure(conf, settings));
        RunningBroker far = cluster.runOwnerOf("public/far", conf -> configure(conf, settings));
        return new TwoBrokers(
                cluster, near, far, new OperatorShell(folder, near.broker().getWebServiceAddress()), folder);
    }

    private static void configure(ServiceConfiguration conf, Map<String, String> settings) {
        HangingResource.configure(conf);
        conf.setManagedLedgerMaxEntriesPerLedger(1000);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
        conf.getProperties().setProperty("ackRecoveryHangingMaxSearchEntries", String.valueOf(SEARCHED));
        // This guard would end what a test has left in the coordinator.
        conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "given-up-end");
        conf.getProperties().putAll(settings);
    }

    Coordinators coordinators() {
        return Coordinators.of(near.broker());
    }

    /** Reloads the coordinator, and returns the ledger that it has written until now. */
    long endLedgerOfCoordinator() throws Exception {
        long last = Collections.max(coordinators().ledgers(0));
        coordinators().unload(0);
        coordinators().loadEventually(0);
        return last;
    }

    /** Returns the preview of the skip. */
    JsonNode loseAndSkip(long ledgerOfCoordinator) throws Exception {
        near.broker().getBookKeeperClient().deleteLedger(ledgerOfCoordinator);
        coordinators().unload(0);
        coordinators().connect(0);
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));
        recovery.await("stopped");
        JsonNode preview = recovery.preview();
        recovery.skip();
        coordinators().loadEventually(0);
        return preview;
    }

    /** Sends what a coordinator or a low-water mark would send to one loaded topic. */
    void endIn(String topic, TxnID transaction, TxnAction action) throws Exception {
        (topic.startsWith(FAR) ? far : near)
                .loaded(topic)
                .endTxn(transaction, action.getValue(), -1)
                .get();
    }

    /** The commands that {@code audit} prints, by transaction. A log with a skip makes it exit with 2. */
    Map<String, List<String>> audit() throws Exception {
        return byTransaction(new AuditedHanging(cluster, folder)
                .run(Set.of(0, 2), "audit").findValues("commands").stream()
                        .flatMap(commands -> StreamSupport.stream(commands.spliterator(), false))
                        .map(JsonNode::asText));
    }

    /** The commands that {@code find-hanging} prints, by transaction. */
    Map<String, List<String>> findHanging() throws Exception {
        return byTransaction(shell.paste("pulsar-admin ack-recovery find-hanging")
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("pulsar-admin ")));
    }

    private static Map<String, List<String>> byTransaction(Stream<String> commands) {
        return commands.collect(Collectors.groupingBy(command -> command.split("'", -1)[1]));
    }

    /** Each tool names the topics that it has seen. The command finds the others. */
    static Set<String> withoutTopics(List<String> commands) {
        return commands.stream()
                .map(command -> command.replaceFirst(" --topics \\S+", ""))
                .collect(Collectors.toSet());
    }

    /** After a reload, so that only what is durable counts. Fails if the topic is blocked. */
    List<Integer> delivered(String topic) throws Exception {
        near.unload(topic);
        try (Consumer<Integer> consumer = near.client().subscribe(topic)) {
            return near.client().deliveredBeforeNext(consumer);
        }
    }

    void stop() throws Exception {
        far.close();
        near.close();
        cluster.close();
    }
}
