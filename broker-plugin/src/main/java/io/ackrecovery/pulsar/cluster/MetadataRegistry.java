package io.ackrecovery.pulsar.cluster;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterRecord;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterView;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import io.ackrecovery.supervisor.policy.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStoreException.BadVersionException;
import org.apache.pulsar.metadata.api.MetadataStoreException.NotFoundException;
import org.apache.pulsar.metadata.api.Stat;
import org.apache.pulsar.metadata.api.extended.CreateOption;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry in the Pulsar cluster's local metadata store. The cluster's record is persistent, and a broker's entry is ephemeral. Only
 * {@link #brokersOutside} may read from the store's cache. Thread-safe.
 */
final class MetadataRegistry implements ClusterRegistry {
    static final String CLUSTER = "/ack-recovery/cluster";
    static final String NODES = "/ack-recovery/nodes";

    /** Where Pulsar's brokers register, with or without our plug-in. */
    private static final String LIVE_BROKERS = "/loadbalance/brokers";
    /** Entries per read. One live member is enough to join. */
    private static final int MAX_ENTRIES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataRegistry.class);

    private final MetadataStoreExtended store;
    private final String broker;
    private final AtomicInteger offset;

    /** @param offset the index of the first entry to read if there are many; should differ between brokers */
    MetadataRegistry(MetadataStoreExtended store, String broker, int offset) {
        this.store = store;
        this.broker = broker;
        this.offset = new AtomicInteger(offset);
    }

    @Override
    public CompletionStage<Optional<ClusterRecord>> readRecord() {
        return store.get(CLUSTER)
                .thenApply(found -> found.map(result -> {
                    try {
                        return new ClusterRecord(
                                RegistryFormat.cluster(result.getValue()),
                                result.getStat().getVersion());
                    } catch (IOException unreadable) {
                        throw new IllegalStateException(
                                "cannot read record " + CLUSTER + ": " + Causes.text(unreadable), unreadable);
                    }
                }));
    }

    @Override
    public CompletionStage<Boolean> claim(String cluster, long version) {
        return recoverFrom(
                BadVersionException.class,
                store.put(CLUSTER, RegistryFormat.cluster(cluster), Optional.of(version))
                        .thenApply(written -> true),
                false);
    }

    @Override
    public CompletionStage<ClusterView> readView(Optional<ClusterRecord> record) {
        return store.getChildrenFromStore(LIVE_BROKERS)
                .thenCompose(live -> store.getChildrenFromStore(NODES)
                        .thenCompose(names -> readView(record, names, Set.copyOf(live))));
    }

    private CompletionStage<ClusterView> readView(
            Optional<ClusterRecord> record, List<String> names, Set<String> live) {
        List<String> others =
                names.stream().filter(name -> !name.equals(broker)).sorted().toList();
        CompletionStage<List<NodeEntry>> entries = CompletableFuture.completedFuture(List.of());
        for (String name : select(others, live)) {
            entries = entries.thenCombine(readEntry(name), (before, entry) -> {
                List<NodeEntry> all = new ArrayList<>(before);
                entry.ifPresent(all::add);
                return all;
            });
        }
        return entries.thenApply(read -> new ClusterView(record, read, others.size() <= MAX_ENTRIES));
    }

    /** Returns the next few names in rotation, live brokers first. */
    private List<String> select(List<String> names, Set<String> live) {
        int first = names.isEmpty() ? 0 : Math.floorMod(offset.getAndAdd(MAX_ENTRIES), names.size());
        List<String> rotated = new ArrayList<>(names.subList(first, names.size()));
        rotated.addAll(names.subList(0, first));
        return rotated.stream()
                .limit(MAX_ENTRIES)
                .sorted(Comparator.comparing((String name) -> !live.contains(name)))
                .toList();
    }

    /** Empty if it is gone. An entry that is not ephemeral was not written by a broker, and is ignored. */
    private CompletionStage<Optional<NodeEntry>> readEntry(String name) {
        return store.get(NODES + "/" + name)
                .thenApply(found ->
                        found.filter(entry -> entry.getStat().isEphemeral()).map(entry -> parse(name, entry)));
    }

    private static NodeEntry parse(String name, GetResult found) {
        try {
            return RegistryFormat.node(name, found.getValue());
        } catch (IOException unreadable) {
            LOG.warn(
                    "Cluster: cannot read entry {}/{} in the metadata store: {}", NODES, name, Causes.text(unreadable));
            return NodeEntry.unreadable(name);
        }
    }

    @Override
    public CompletionStage<Void> register(NodeEntry entry) {
        byte[] json = RegistryFormat.node(entry);
        return store.get(ownPath()).thenCompose(found -> {
            if (found.isEmpty()) {
                return write(json, ClusterRecord.ABSENT);
            }
            Stat stat = found.get().getStat();
            if (!stat.isEphemeral() || !stat.isCreatedBySelf()) {
                // The entry belongs to an earlier session and would be deleted with it.
                return delete(stat).thenCompose(deleted -> write(json, ClusterRecord.ABSENT));
            }
            return Arrays.equals(json, found.get().getValue())
                    ? CompletableFuture.completedFuture(null)
                    : write(json, stat.getVersion());
        });
    }

    @Override
    public CompletionStage<Void> unregister() {
        return store.get(ownPath())
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : delete(found.get().getStat()));
    }

    @Override
    public CompletionStage<Set<String>> brokersOutside(Set<String> members) {
        return store.getChildren(LIVE_BROKERS).thenCombine(brokersAt(members), (live, inside) -> {
            Set<String> missing = new TreeSet<>(live);
            inside.forEach(missing::remove);
            missing.remove(broker);
            return missing;
        });
    }

    /** A broker registers before it joins. The entries are read only if there are not as many as members. */
    private CompletionStage<List<String>> brokersAt(Set<String> members) {
        return store.getChildren(NODES)
                .thenCompose(names -> names.size() == members.size()
                        ? CompletableFuture.completedFuture(names)
                        : Stages.forEach(names, MAX_ENTRIES, this::readEntry)
                                .thenApply(entries -> entries.stream()
                                        .flatMap(Optional::stream)
                                        .filter(entry -> entry.address() != null && members.contains(entry.address()))
                                        .map(NodeEntry::broker)
                                        .toList()));
    }

    private CompletableFuture<Void> write(byte[] json, long version) {
        return store.put(ownPath(), json, Optional.of(version), EnumSet.of(CreateOption.Ephemeral))
                .thenApply(written -> null);
    }

    private CompletionStage<Void> delete(Stat stat) {
        return recoverFrom(NotFoundException.class, store.delete(ownPath(), Optional.of(stat.getVersion())), null);
    }

    private String ownPath() {
        return NODES + "/" + broker;
    }

    private static <T> CompletionStage<T> recoverFrom(
            Class<? extends Exception> failure, CompletableFuture<T> answer, T value) {
        return answer.exceptionallyCompose(thrown -> failure.isInstance(Causes.unwrap(thrown))
                ? CompletableFuture.completedFuture(value)
                : CompletableFuture.failedFuture(thrown));
    }
}
