package io.ackrecovery.pulsar.operations.repair;

import com.google.common.collect.Sets;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.operations.survey.FoundLog;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/**
 * What one managed ledger has lost with the named bookies: plain facts, and what follows from them.
 *
 * @param cursors the ledgers of its cursors, by their encoded names
 * @param candidates the compacted ledgers under its name to which its compactor does not point
 * @param schemas the ledgers of those versions of the topic's schema that are gone
 */
record Damage(
        FoundLog log,
        List<LedgerLoss> entries,
        Map<String, LedgerLoss> cursors,
        Optional<Compacted> compacted,
        List<Candidate> candidates,
        List<Long> schemas,
        Set<Trait> traits) {

    /** The names are part of the JSON. */
    enum Kind {
        TOPIC,
        SUBSCRIPTION,
        COORDINATOR,
        SNAPSHOTS,
        TOPIC_POLICIES,
        LOAD_MANAGER;

        static Kind of(FoundLog log) {
            if (log.kind() != LogKind.TRANSACTION_BUFFER) {
                return log.kind() == LogKind.COORDINATOR ? COORDINATOR : SUBSCRIPTION;
            }
            return switch (TopicNames.withoutPartition(TopicNames.localName(log.asTopic()))) {
                case SystemTopicNames.NAMESPACE_EVENTS_LOCAL_NAME -> TOPIC_POLICIES;
                case SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT,
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_INDEXES,
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS -> SNAPSHOTS;
                default -> log.asTopic().startsWith("persistent://pulsar/system/loadbalancer-") ? LOAD_MANAGER : TOPIC;
            };
        }

        /** Whether brokers read it through its compacted ledger, and without the plug-in's transaction buffer. */
        boolean isSystemTopic() {
            return this == SNAPSHOTS || this == TOPIC_POLICIES;
        }
    }

    enum Trait {
        /** An earlier repair has given up entries on these bookies. */
        REPAIRED,
        /** A coordinator whose counter has jumped, as it does at each load after a loss of records. */
        LOADED_AFTER_LOSS,
        /** It has lost entries that its compacted ledger replaces. */
        LOST_BEFORE_HORIZON,
        /** Its newest entry is gone, and the brokers have an interceptor that reads it at each load. */
        NEEDS_LAST_ENTRY,
        /** BookKeeper may have closed one of its ledgers too early, because an emptied bookie reported no entries. */
        MAY_BE_CUT,
        /** The retention or TTL of its namespace deletes messages. Known only for topic policies. */
        EXPIRING,
        /** The compactor's cursor has lost the id of its compacted ledger, and an operator must choose one. */
        UNDECIDED,
        /** An operator has chosen its compacted ledger, or none, and that choice is not stored yet. */
        CHOSEN,
        /** The entries that would be merged into its new compacted ledger include transactional messages. */
        TRANSACTIONAL,
        /** Its schema has more than one version, so a producer alone cannot restore it. */
        SEVERAL_SCHEMAS,
        /** Tiered storage has one of the ledgers that its compacted ledger replaces. */
        OFFLOADED,
        REPLICATED,
        /** It lists the ledgers of another topic. */
        SHADOW
    }

    /**
     * The compacted ledger of a topic.
     *
     * @param horizon it replaces the topic's entries up to this one
     * @param isUnlinked whether it comes from an {@link Adoption}, so that the compactor's cursor must still point to it
     */
    record Compacted(LedgerLoss ledger, LogPosition horizon, boolean isUnlinked) {}

    static Damage none(FoundLog log) {
        return new Damage(log, List.of(), Map.of(), Optional.empty(), List.of(), List.of(), Set.of());
    }

    Damage withEntries(LedgerLoss... lost) {
        return new Damage(log, List.of(lost), cursors, compacted, candidates, schemas, traits);
    }

    Damage withCursor(String cursor, LedgerLoss lost) {
        return new Damage(log, entries, Map.of(cursor, lost), compacted, candidates, schemas, traits);
    }

    Damage withCompacted(Compacted ledger) {
        return new Damage(log, entries, cursors, Optional.of(ledger), candidates, schemas, traits);
    }

    Damage withSchemas(List<Long> lost) {
        return new Damage(log, entries, cursors, compacted, candidates, lost, traits);
    }

    Damage withCandidates(List<Candidate> unused) {
        return new Damage(log, entries, cursors, compacted, unused, schemas, traits);
    }

    Damage with(Trait trait, boolean applies) {
        return applies
                ? new Damage(
                        log,
                        entries,
                        cursors,
                        compacted,
                        candidates,
                        schemas,
                        Set.copyOf(Sets.union(traits, Set.of(trait))))
                : this;
    }

    /** Adds what was found in the log's own ledgers. A system topic misses no entry that its compacted ledger replaces. */
    Damage withLedgers(List<LedgerLoss> found, Losses recorded) {
        LogPosition replaced = kind().isSystemTopic() && !hasSegments() ? horizon() : LogPosition.EARLIEST;
        return withEntries(found.stream()
                        .map(loss -> loss.after(replaced))
                        .filter(LedgerLoss::isAny)
                        .toArray(LedgerLoss[]::new))
                .with(Trait.REPAIRED, found.stream().anyMatch(loss -> recorded.concerns(loss.ledger())))
                .with(Trait.MAY_BE_CUT, found.stream().anyMatch(loss -> loss.end() == LedgerLoss.End.MAY_BE_CUT))
                .with(
                        Trait.LOST_BEFORE_HORIZON,
                        compacted.isPresent()
                                && (found.stream()
                                                .anyMatch(loss ->
                                                        !loss.after(horizon()).equals(loss))
                                        || recorded.gone().keySet().stream()
                                                .flatMap(ledger -> recorded.goneEntries(ledger)
                                                        .limit(1))
                                                .anyMatch(first -> !first.isAfter(horizon()))));
    }

    /**
     * Omits the ledgers that an operator has skipped. A replay skips from its first failed read to the end of such a ledger.
     * After a repair no read would fail, so the replay would apply records that it has skipped before.
     */
    Damage withoutSkipped(Set<Long> ledgers) {
        return withEntries(entries.stream()
                .filter(loss -> loss.needsClosing() || !ledgers.contains(loss.ledger()))
                .toArray(LedgerLoss[]::new));
    }

    Optional<Long> compactedId() {
        return compacted.map(each -> each.ledger().ledger()).filter(id -> id != Adoption.NONE);
    }

    LogPosition horizon() {
        return compacted.map(Compacted::horizon).orElse(LogPosition.EARLIEST);
    }

    Kind kind() {
        return Kind.of(log);
    }

    /** Whether clients may use it. */
    boolean isUserTopic() {
        return kind() == Kind.TOPIC && !SystemTopicNames.isTransactionInternalName(TopicName.get(topic()));
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** The topic with which a broker loads it. */
    String topic() {
        return log.topic().orElseGet(() -> LogNaming.coordinatorTopic(log.name()));
    }

    String namespace() {
        return TopicName.get(topic()).getNamespace();
    }

    boolean isIn(Set<String> namespacesAndTopics) {
        return namespacesAndTopics.contains(namespace()) || namespacesAndTopics.contains(topic());
    }

    String managedLedger() {
        return LogKind.managedLedgerOf(log.name());
    }

    long coordinator() {
        return TopicName.getPartitionIndex(topic());
    }

    /** Whether it has the segments of snapshots, which brokers read by their position. */
    boolean hasSegments() {
        return TopicNames.withoutPartition(topic())
                .endsWith("/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS);
    }

    boolean hasDamagedLedgers() {
        return !entries.isEmpty() || !cursors.isEmpty() || is(Trait.NEEDS_LAST_ENTRY) || isUnlinked();
    }

    boolean isUnlinked() {
        return compacted.filter(Compacted::isUnlinked).isPresent();
    }

    boolean hasGoneEntries() {
        return entries.stream().anyMatch(ledger -> !ledger.gone().isEmpty());
    }

    boolean hasLostEnd() {
        return entries.stream().anyMatch(ledger -> ledger.end() == LedgerLoss.End.LOST);
    }

    boolean hasLostCompacted() {
        return compacted.filter(each -> each.ledger().isAny()).isPresent();
    }

    /** Whether an operator gives up its compacted ledger, which need not be damaged. */
    boolean hasChosenNone() {
        return is(Trait.CHOSEN) && compactedId().isEmpty();
    }

    /** Whether its compacted ledger is partly readable, and the topic has also lost entries before the compaction horizon. */
    boolean needsMerge() {
        return kind() == Kind.TOPIC
                && is(Trait.LOST_BEFORE_HORIZON)
                && compacted
                        .filter(each -> each.ledger().isAny() && each.ledger().lastReadable() >= 0)
                        .isPresent();
    }

    /** Whether it is a coordinator that has lost records, now or earlier. */
    boolean mayForget() {
        return kind() == Kind.COORDINATOR
                && (hasGoneEntries() || hasLostEnd() || is(Trait.REPAIRED) || is(Trait.LOADED_AFTER_LOSS));
    }

    boolean hasLostPolicies() {
        return kind() == Kind.TOPIC_POLICIES && (needsCompactedLedger() || hasLostEnd());
    }

    /** Whether its readers stop until it has a new compacted ledger. */
    boolean needsCompactedLedger() {
        return hasLostCompacted() || (kind().isSystemTopic() && hasGoneEntries());
    }

    /**
     * The horizon of that new ledger. In a system topic it covers all that is gone, and a merge keeps it. Any other
     * topic is read from its first ledger again, which may still have what the compacted ledger has lost.
     */
    LogPosition newHorizon(long firstLedger) {
        if (needsMerge()) {
            return horizon();
        }
        return kind().isSystemTopic()
                ? Stream.concat(
                                compacted.map(Compacted::horizon).stream(),
                                entries.stream()
                                        .filter(each -> !each.gone().isEmpty())
                                        .map(each -> new LogPosition(
                                                each.ledger(), each.gone().length() - 1L)))
                        .max(Comparator.naturalOrder())
                        .orElseThrow()
                : new LogPosition(firstLedger, -1);
    }

    boolean hasLostSnapshots() {
        return kind() == Kind.SNAPSHOTS && (needsCompactedLedger() || hasLostEnd());
    }

    boolean isAny() {
        return hasDamagedLedgers() || hasLostCompacted() || !schemas.isEmpty() || is(Trait.UNDECIDED);
    }

    /** Whether the log is damaged, or has lost data that needs no further repair. */
    boolean isAffected() {
        return isAny() || is(Trait.REPAIRED) || is(Trait.LOST_BEFORE_HORIZON) || is(Trait.LOADED_AFTER_LOSS);
    }

    @Override
    public String toString() {
        return topic()
                + log.subscription()
                        .map(each -> ", subscription " + each.name())
                        .orElse("");
    }
}
