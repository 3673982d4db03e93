package io.ackrecovery.pulsar.cluster;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The registry in which the brokers of a Pulsar cluster record their nodes and the cluster that these nodes form. All brokers see changes
 * in the same order, and a broker reads its own writes. While the store is unavailable, a returned stage fails, or completes only after the
 * store is available again.
 */
interface ClusterRegistry {

    CompletionStage<Optional<ClusterRecord>> readRecord();

    /**
     * Makes this cluster the registered one.
     *
     * @param version the version of the record that was read; {@link ClusterRecord#ABSENT} if there was none
     * @return false if the record has changed since it was read
     */
    CompletionStage<Boolean> claim(String cluster, long version);

    /** Reads the entries of other brokers. If there are many, each call reads only the next few of them. */
    CompletionStage<ClusterView> readView(Optional<ClusterRecord> record);

    /** Writes this broker's entry if it is missing or differs. The entry lasts as long as the broker's session with the store. */
    CompletionStage<Void> register(NodeEntry entry);

    /** Deletes this broker's entry, if there is one. */
    CompletionStage<Void> unregister();

    /** Other brokers that are alive and have no node at one of these addresses. */
    CompletionStage<Set<String>> brokersOutside(Set<String> members);

    /**
     * The cluster that all brokers join.
     *
     * @param version changes with each write; a write succeeds only with the version that was read
     */
    record ClusterRecord(String cluster, long version) {

        /** The version to pass when there is no record. */
        static final long ABSENT = -1;
    }

    /**
     * What a broker has read from the registry.
     *
     * @param record read before the entries: otherwise a cluster formed between the two reads would be missed by both
     * @param entries the entries of other brokers; only some if there are many
     * @param isComplete whether {@code entries} contains all of them
     */
    record ClusterView(Optional<ClusterRecord> record, List<NodeEntry> entries, boolean isComplete) {
        public ClusterView {
            entries = List.copyOf(entries);
        }

        boolean isEmpty() {
            return isComplete && entries.isEmpty();
        }
    }

    /**
     * States that a broker's node is in a cluster or may join one at any moment. Written before the node joins, and kept until it has left.
     *
     * @param address HOST:PORT of its node; null if the entry cannot be read
     * @param cluster null if the entry cannot be read
     * @param isMember whether others may join it; false while it is still joining
     */
    record NodeEntry(String broker, String address, String cluster, boolean isMember) {

        static NodeEntry unreadable(String broker) {
            return new NodeEntry(broker, null, null, false);
        }

        boolean isIn(String other) {
            return other.equals(cluster);
        }
    }
}
