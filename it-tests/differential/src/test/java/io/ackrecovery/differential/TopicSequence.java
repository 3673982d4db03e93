package io.ackrecovery.differential;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What happens to one topic and its coordinator.
 *
 * @param steps by their number in the sequence that the seed gives
 */
record TopicSequence(long seed, Settings settings, boolean deduplication, SortedMap<Integer, TopicOperation> steps)
        implements Steps<TopicSequence> {

    static TopicSequence of(long seed, Settings settings, boolean deduplication, List<TopicOperation> operations) {
        SortedMap<Integer, TopicOperation> steps = new TreeMap<>();
        operations.forEach(operation -> steps.put(steps.size(), operation));
        return new TopicSequence(seed, settings, deduplication, steps);
    }

    List<TopicOperation> operations() {
        return List.copyOf(steps.values());
    }

    @Override
    public List<Integer> numbers() {
        return List.copyOf(steps.keySet());
    }

    @Override
    public TopicSequence only(Collection<Integer> numbers) {
        SortedMap<Integer, TopicOperation> kept = new TreeMap<>(steps);
        kept.keySet().retainAll(numbers);
        return new TopicSequence(seed, settings, deduplication, kept);
    }
}
