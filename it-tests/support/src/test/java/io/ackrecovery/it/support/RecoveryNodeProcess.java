package io.ackrecovery.it.support;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.policy.Ticker;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactoryConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataClientDriver;
import org.slf4j.LoggerFactory;

/**
 * A cluster node in a separate process. It recovers the logs that are named on its standard input, and writes events to a file; see {@link
 * NodeEvents}.
 */
public final class RecoveryNodeProcess {
    private static final String SCHEME = "metadata-store";

    private RecoveryNodeProcess() {}

    /** @param arguments metadata URL, file for events, settings as HOCON */
    public static void main(String[] arguments) throws Exception {
        Config config = ConfigFactory.parseString(arguments[2])
                .withFallback(ConfigFactory.parseString("pekko.loggers = [], pekko.stdout-loglevel = OFF"))
                .withFallback(ConfigFactory.load());
        NodeEvents.Writer events = new NodeEvents.Writer(Path.of(arguments[1]));
        listenToGovernor(events);
        MetadataStoreExtended store = MetadataStoreExtended.create(
                arguments[0], MetadataStoreConfig.builder().fsyncEnable(false).build());
        ActorSystem<RecoverySupervisor.Command> system = start(config, events, logs(store));
        ClusterSettings cluster = ClusterSettings.create(config);
        ClusterNode node = ClusterNode.start(
                system, system, events.gauge(), cluster, config, Ticker.system(), new SplittableRandom());
        events.watch(node);
        runCommands(system, node, events);
    }

    private static void listenToGovernor(NodeEvents.Writer events) {
        Logger governor = (Logger) LoggerFactory.getLogger("io.ackrecovery.supervisor.cluster.RecoveryGovernor");
        AppenderBase<ILoggingEvent> listener = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                if (line.getMessage().startsWith("This node is now the recovery governor")) {
                    events.governor();
                }
            }
        };
        listener.start();
        governor.setLevel(Level.INFO);
        governor.addAppender(listener);
    }

    private static void runCommands(
            ActorSystem<RecoverySupervisor.Command> system, ClusterNode node, NodeEvents.Writer events)
            throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            if (command.equals("leave")) {
                node.leave().toCompletableFuture().get(30, TimeUnit.SECONDS);
                break;
            }
            PendingAckRecovery recovery = new PendingAckRecovery(command, events.target(command));
            system.tell(new RecoverySupervisor.Recover<>(command, recovery, false, system.ignoreRef()));
        }
        System.exit(0);
    }

    private static ActorSystem<RecoverySupervisor.Command> start(
            Config config, NodeEvents.Writer events, ManagedLedgerLogs logs) {
        ClusterSettings cluster = ClusterSettings.create(config);
        events.gauge(new OutcomeGauge(
                PendingAckFailurePolicy.standard(),
                SupervisorSettings.create(config).outage().window(),
                Ticker.system()));
        return RecoveryService.of(config, events.recorded(logs))
                .name("supervisor")
                .observe(events.gauge(), events)
                .silent()
                .withoutLease(cluster.governor().fallback())
                .start()
                .system();
    }

    private static ManagedLedgerLogs logs(MetadataStoreExtended store) throws Exception {
        MetadataDrivers.registerClientDriver(SCHEME, PulsarMetadataClientDriver.class, true);
        ClientConfiguration conf = new ClientConfiguration();
        conf.setProperty("metadata-store-instance", store);
        conf.setMetadataServiceUri(SCHEME + ":shared");
        conf.setUseV2WireProtocol(true);
        conf.setThrottleValue(0);
        conf.setReadEntryTimeout(2);
        conf.setAddEntryTimeout(2);
        conf.setNumIOThreads(1);
        conf.setNumWorkerThreads(1);
        BookKeeper client = new BookKeeper(conf);
        ManagedLedgerFactoryConfig factory = new ManagedLedgerFactoryConfig();
        factory.setMaxCacheSize(0);
        factory.setNumManagedLedgerSchedulerThreads(1);
        return new ManagedLedgerLogs(
                new ManagedLedgerFactoryImpl(store, client, factory), client, name -> config(), ReadSettings.DEFAULT);
    }

    private static ManagedLedgerConfig config() {
        ManagedLedgerConfig config = new ManagedLedgerConfig();
        config.setEnsembleSize(2).setWriteQuorumSize(2).setAckQuorumSize(2);
        config.setMetadataEnsembleSize(2).setMetadataWriteQuorumSize(2).setMetadataAckQuorumSize(2);
        config.setDigestType(DigestType.CRC32C);
        config.setPassword("");
        return config;
    }
}
