package io.ackrecovery.pulsar.cluster;

import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterRecord;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterView;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A metadata store in virtual time. Calls take effect one after the other, after a random delay, and are answered later. During an outage
 * they wait.
 */
final class SimulatedStore {
    private record Owned(NodeEntry entry, Object session) {}

    private final VirtualTime time;
    private final Map<String, Owned> entries = new TreeMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private ClusterRecord record;
    private boolean isUnavailable;

    SimulatedStore(VirtualTime time) {
        this.time = time;
    }

    void beginOutage() {
        isUnavailable = true;
    }

    void endOutage() {
        isUnavailable = false;
        List.copyOf(waiting).forEach(call -> time.in(time.upTo(200), call));
        waiting.clear();
    }

    void deleteRecord() {
        record = null;
    }

    /** Deletes the entries of the session. */
    void expire(Object session) {
        entries.values().removeIf(owned -> owned.session() == session);
    }

    /** The store as one broker sees it. */
    ClusterRegistry of(String broker, Supplier<Object> session) {
        return new ClusterRegistry() {
            @Override
            public CompletionStage<Optional<ClusterRecord>> readRecord() {
                return call(() -> Optional.ofNullable(record));
            }

            @Override
            public CompletionStage<Boolean> claim(String cluster, long version) {
                return call(() -> {
                    long current = record == null ? ClusterRecord.ABSENT : record.version();
                    if (current == version) {
                        record = new ClusterRecord(cluster, version + 1);
                    }
                    return current == version;
                });
            }

            /** Entries may change between the reads. */
            @Override
            public CompletionStage<ClusterView> readView(Optional<ClusterRecord> read) {
                return call(() -> List.copyOf(entries.keySet()))
                        .thenCompose(names -> {
                            CompletableFuture<List<NodeEntry>> all = CompletableFuture.completedFuture(List.of());
                            for (String name : names) {
                                all = all.thenCombine(
                                        call(() -> Optional.ofNullable(entries.get(name))), (before, owned) -> {
                                            List<NodeEntry> more = new ArrayList<>(before);
                                            owned.filter(found -> !name.equals(broker))
                                                    .ifPresent(found -> more.add(found.entry()));
                                            return more;
                                        });
                            }
                            return all;
                        })
                        .thenApply(others -> new ClusterView(read, others, true));
            }

            @Override
            public CompletionStage<Void> register(NodeEntry entry) {
                Object now = session.get();
                return call(() -> {
                    if (now == session.get()) {
                        entries.put(broker, new Owned(entry, now));
                    }
                    return null;
                });
            }

            @Override
            public CompletionStage<Set<String>> brokersOutside(Set<String> members) {
                throw new UnsupportedOperationException("only for the admin API");
            }

            @Override
            public CompletionStage<Void> unregister() {
                return call(() -> {
                    entries.remove(broker);
                    return null;
                });
            }
        };
    }

    private <T> CompletableFuture<T> call(Supplier<T> effect) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable call = () -> {
            T result = effect.get();
            time.in(time.upTo(50), () -> answer.complete(result));
        };
        time.in(time.upTo(50), new Runnable() {
            @Override
            public void run() {
                if (isUnavailable) {
                    waiting.add(this);
                } else {
                    call.run();
                }
            }
        });
        return answer;
    }
}
