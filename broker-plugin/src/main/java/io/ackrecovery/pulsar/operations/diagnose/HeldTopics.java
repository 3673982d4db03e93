package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.store.record.TxnId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the transactions that may not end are open in one broker. A broker does not know which coordinators have
 * stopped, so it reports all that it does not have itself. Brokers exchange this as JSON.
 */
record HeldTopics(Places hanging, List<OfCoordinator> coordinators) {

    static final HeldTopics NONE = new HeldTopics(new Places(List.of(), false), List.of());

    /** For all coordinators together, so that the answer of a busy broker stays small. Enough for Pulsar's 16. */
    private static final int MAX_PLACES = 16 * TopicList.MAX;

    /** @param subscription null for messages, which block all consumers of the topic */
    record Place(String topic, @Nullable String subscription) {

        private static final Comparator<Place> ORDER = Comparator.comparing((Place each) -> each.subscription != null)
                .thenComparing(Place::topic)
                .thenComparing(each -> String.valueOf(each.subscription));
    }

    /** Topics come before subscriptions. */
    record Places(List<Place> first, boolean hasMore) {

        private static Places of(Stream<Open> open, int max) {
            List<Place> all =
                    open.map(Open::place).distinct().sorted(Place.ORDER).toList();
            return new Places(all.stream().limit(max).toList(), all.size() > max);
        }
    }

    record OfCoordinator(long coordinator, Places places) {}

    record Open(TxnId transaction, Place place) {}

    /** @param ready the coordinators of this broker */
    static HeldTopics of(List<Open> open, Set<String> hanging, Set<Long> ready) {
        Map<Long, List<Open>> others = open.stream()
                .filter(each -> !ready.contains(each.transaction().mostBits()))
                .collect(Collectors.groupingBy(
                        each -> each.transaction().mostBits(), TreeMap::new, Collectors.toList()));
        int max = Math.min(TopicList.MAX, MAX_PLACES / Math.max(1, Math.min(MAX_PLACES, others.size())));
        return new HeldTopics(
                Places.of(
                        open.stream()
                                .filter(each ->
                                        hanging.contains(each.transaction().toString())),
                        TopicList.MAX),
                others.entrySet().stream()
                        .limit(MAX_PLACES)
                        .map(each -> new OfCoordinator(each.getKey(), Places.of(each.getValue().stream(), max)))
                        .toList());
    }
}
