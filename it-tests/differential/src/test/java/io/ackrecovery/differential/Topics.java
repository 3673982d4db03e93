package io.ackrecovery.differential;

import io.ackrecovery.it.support.BrokerCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/** Producers, transaction buffers and coordinators. Each sequence has its own namespace and coordinator. */
final class Topics implements Subject<TopicSequence, TopicDriver> {

    /** Replaces the plug-in's timeouts for storage. */
    static final int TIMEOUT_MILLIS = 1000;

    static final String BUFFERS = "transactionBufferProviderClassName";
    static final String COORDINATORS = "transactionMetadataStoreProviderClassName";
    static final String SEGMENTED = "transactionBufferSegmentedSnapshotEnabled";
    static final String BATCHED = "transactionLogBatchedWriteEnabled";

    private static final ServiceConfiguration STOCK = new ServiceConfiguration();

    /**
     * Six rounds in a row combine each kind of snapshot with all providers, only buffers, and only coordinators. Every
     * fifth has no guards.
     */
    static Settings ofRound(long round) {
        SplittableRandom random = new SplittableRandom(round);
        Map<String, String> lines = new TreeMap<>();
        if (round % 3 != 0) {
            lines.put("transactionPendingAckStoreProviderClassName", BrokerCluster.STOCK);
        }
        if (round % 3 == 2) {
            lines.put(BUFFERS, STOCK.getTransactionBufferProviderClassName());
        }
        if (round % 3 == 1) {
            lines.put(COORDINATORS, STOCK.getTransactionMetadataStoreProviderClassName());
        } else if (random.nextInt(4) > 0) {
            // Not if both sides have Pulsar's coordinator: which transactions it opens again depends on timing.
            lines.put(BATCHED, "true");
        }
        if (round % 5 == 3) {
            lines.put(Settings.REPLAY_ONLY, "true");
        }
        if (round % 2 == 1) {
            lines.put(SEGMENTED, "true");
            // Pulsar counts 8 bytes, the topic's name, and 3 bytes for each abort.
            int size = 8 + topic(0).toString().length() + 3 * random.nextInt(2, 6);
            lines.put("transactionBufferSnapshotSegmentSize", Integer.toString(size));
        }
        if (random.nextBoolean()) {
            lines.put("managedLedgerDefaultMarkDeleteRateLimit", "0");
        }
        lines.put("managedLedgerMaxEntriesPerLedger", Integer.toString(random.nextInt(3, 7)));
        return new Settings(lines);
    }

    private static TopicName topic(int index) {
        return TopicName.get("public/sequence%05d/topic".formatted(index));
    }

    @Override
    public Optional<TopicSequence> sequence(long seed) {
        return Optional.of(TopicGenerator.sequence(seed));
    }

    @Override
    public TopicDriver player(TopicSequence sequence, int index) {
        return new TopicDriver(sequence, topic(index), TransactionCoordinatorID.get(index + 1L));
    }

    @Override
    public TopicComparison compare(TopicSequence sequence, TopicDriver stock, TopicDriver ours) {
        return new TopicComparison(sequence, stock.answers(), ours.answers());
    }

    /** Most of them wait for the end of an outage. */
    @Override
    public int atOnce() {
        return Sequence.PER_ROUND / 2;
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> lines = new HashMap<>();
        for (String call : List.of("Open", "Read", "Trim", "Close")) {
            lines.put("ackRecoveryStore" + call + "Timeout", TIMEOUT_MILLIS + "ms");
        }
        lines.put("ackRecoveryLogBatchTimeout", TIMEOUT_MILLIS / 2 + "ms");
        lines.put("ackRecoverySupervisorCloseTimeout", 2 * TIMEOUT_MILLIS + "ms");
        lines.put("ackRecoverySupervisorBackoffMax", "200ms");
        lines.put("ackRecoverySupervisorOutageProbeInterval", "100ms");
        lines.put("managedLedgerMinLedgerRolloverTimeMinutes", "0");
        lines.put("transactionLogBatchedWriteMaxDelayInMillis", "30");
        lines.put("brokerDeduplicationEntriesInterval", "3");
        // Snapshots are steps.
        lines.put("transactionBufferSnapshotMinTimeInMillis", "3600000");
        // An outage blocks one of these threads, and with it other sequences.
        lines.put("numTransactionReplayThreadPoolSize", "128");
        // No pings, but not 0: the plug-in derives from it how late a message can be.
        lines.put("keepAliveIntervalSeconds", "3600");
        lines.put("brokerDeleteInactiveTopicsEnabled", "false");
        // Compaction lets Pulsar trim the segments that its snapshots refer to, at a time that no step determines.
        lines.put("brokerServiceCompactionMonitorIntervalInSeconds", "0");
        // Saves a system topic in each namespace.
        lines.put("topicLevelPoliciesEnabled", "false");
        return lines;
    }

    @Override
    public void prepare(Broker broker) throws Exception {
        broker.outages();
        broker.admin().lookups().lookupTopic(NamespaceName.SYSTEM_NAMESPACE + "/any");
        Object store = new CoordinatorInternals(broker.service(), TransactionCoordinatorID.get(0)).load();
        String provider = broker.service().getConfiguration().getTransactionMetadataStoreProviderClassName();
        if (provider.startsWith("io.ackrecovery.") && store.getClass() == MLTransactionMetadataStore.class) {
            throw new IllegalStateException(
                    "the plug-in is not active; check that this jar knows each ackRecovery setting");
        }
    }

    @Override
    public long provoked(Broker broker) throws Exception {
        return broker.outages().requests();
    }

    @Override
    public String unit() {
        return "requests to unavailable storage";
    }
}
