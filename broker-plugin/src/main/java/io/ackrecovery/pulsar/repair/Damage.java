package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.survey.FoundLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/**
 * What one managed ledger has lost with the named bookies.
 *
 * @param cursors the ledgers of its cursors, by their encoded names
 * @param schemas the ledgers of those versions of the topic's schema that are gone
 * @param wasRepaired whether an earlier repair has given up entries on these bookies
 */
record Damage(
        FoundLog log,
        List<LedgerLoss> entries,
        Map<String, LedgerLoss> cursors,
        Optional<LedgerLoss> compacted,
        List<LedgerLoss> schemas,
        boolean hasReadableSchema,
        boolean isReplicated,
        boolean wasRepaired) {

    /** The names are part of the JSON. */
    enum Kind {
        TOPIC,
        SUBSCRIPTION,
        COORDINATOR,
        SNAPSHOTS,
        TOPIC_POLICIES;

        static Kind of(FoundLog log) {
            if (log.kind() != LogKind.TRANSACTION_BUFFER) {
                return log.kind() == LogKind.COORDINATOR ? COORDINATOR : SUBSCRIPTION;
            }
            return switch (TopicNames.withoutPartition(TopicNames.localName(log.asTopic()))) {
                case SystemTopicNames.NAMESPACE_EVENTS_LOCAL_NAME -> TOPIC_POLICIES;
                case SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT,
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_INDEXES,
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS -> SNAPSHOTS;
                default -> TOPIC;
            };
        }
    }

    Kind kind() {
        return Kind.of(log);
    }

    /** The topic with which a broker loads it. */
    String topic() {
        return log.topic().orElseGet(() -> LogNaming.coordinatorTopic(log.name()));
    }

    String namespace() {
        return TopicName.get(topic()).getNamespace();
    }

    String managedLedger() {
        return LogKind.managedLedgerOf(log.name());
    }

    boolean hasDamagedLedgers() {
        return !entries.isEmpty() || !cursors.isEmpty();
    }

    boolean hasGoneEntries() {
        return entries.stream().anyMatch(ledger -> !ledger.gone().isEmpty());
    }

    boolean breaksSnapshots() {
        return kind() == Kind.SNAPSHOTS
                && (hasGoneEntries()
                        || compacted.isPresent()
                        || entries.stream().anyMatch(ledger -> ledger.end() == LedgerLoss.End.LOST));
    }

    /** Only the cursor of the compaction knows whether the compacted ledger is lost too. */
    boolean mayBreakSnapshots() {
        return breaksSnapshots() || (kind() == Kind.SNAPSHOTS && !cursors.isEmpty());
    }

    /** Pulsar's reader of the policies then waits for ever, and no topic of the namespace loads. */
    boolean breaksPolicies() {
        return kind() == Kind.TOPIC_POLICIES && (hasGoneEntries() || compacted.isPresent());
    }

    boolean hasLostWholeSchema() {
        return !schemas.isEmpty() && !hasReadableSchema;
    }

    boolean isAny() {
        return hasDamagedLedgers() || compacted.isPresent() || !schemas.isEmpty();
    }

    @Override
    public String toString() {
        return topic()
                + log.subscription()
                        .map(each -> ", subscription " + each.name())
                        .orElse("");
    }
}
