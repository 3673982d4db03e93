package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Lists the long transactions of each coordinator in the metadata store. Pulsar has no query for them that leaves their
 * topics alone. A list only shows which transactions are worth a read of the coordinator's log, so an outdated one can
 * delay a finding, but causes no wrong one.
 */
public final class LongTransactions {

    private static final String ROOT = "/ack-recovery/long-transactions/";
    private static final int MAX_BYTES = 256 << 10;

    private final MetadataStore store;
    private final PulsarCalls calls;
    private final Map<Long, String> written = new ConcurrentHashMap<>();

    public LongTransactions(MetadataStore store, PulsarCalls calls) {
        this.store = store;
        this.calls = calls;
    }

    /** Writes only what has changed, and nothing for a coordinator that has had no long transaction. Never fails. */
    CompletableFuture<?> publish(Map<Long, Coordinators.Local> local, long now, long minAge) {
        written.keySet().retainAll(local.keySet());
        return Stages.forEach(List.copyOf(local.entrySet()), PulsarCalls.AT_ONCE, each -> {
                    String text = encode(each.getValue(), now, minAge);
                    return text.equals(written.getOrDefault(
                                    each.getKey(), header(each.getValue().stats())))
                            ? CompletableFuture.<Void>completedFuture(null)
                            : calls.make(() -> store.put(
                                            ROOT + each.getKey(),
                                            text.getBytes(StandardCharsets.UTF_8),
                                            Optional.empty()))
                                    .thenRun(() -> written.put(each.getKey(), text));
                })
                .exceptionally(repeatedByTheNextCheck -> null);
    }

    /** The format, and the load of the coordinator for which the list is valid. */
    private static String header(TransactionCoordinatorStats stats) {
        return "1:" + stats.recoverStartTime;
    }

    /** Each number is written as its distance from the previous one. */
    private static String encode(Coordinators.Local coordinator, long now, long minAge) {
        long[] numbers = coordinator
                .all()
                .filter(each -> each.age(now) >= minAge)
                .mapToLong(each -> each.transaction().id().getLeastSigBits())
                .sorted()
                .toArray();
        StringBuilder text = new StringBuilder(header(coordinator.stats()));
        for (int i = 0; i < numbers.length && text.length() < MAX_BYTES; i++) {
            text.append(' ').append(numbers[i] - (i == 0 ? 0 : numbers[i - 1]));
        }
        return text.toString();
    }

    /** The transaction numbers; empty if there is no valid list. Never fails. */
    CompletableFuture<Optional<Set<Long>>> of(long coordinator, TransactionCoordinatorStats stats) {
        return calls.make(() -> store.get(ROOT + coordinator))
                .thenApply(found -> found.map(
                                stored -> new String(stored.getValue(), StandardCharsets.UTF_8).split(" ", -1))
                        .filter(words -> words[0].equals(header(stats)))
                        .map(LongTransactions::decode))
                .exceptionally(failure -> Optional.empty());
    }

    private static Set<Long> decode(String[] words) {
        Set<Long> numbers = new HashSet<>();
        long number = 0;
        for (int i = 1; i < words.length; i++) {
            number += Long.parseLong(words[i]);
            numbers.add(number);
        }
        return numbers;
    }
}
