package io.ackrecovery.differential;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;

/**
 * What happens to one subscription.
 *
 * @param sendsBatchSize whether acknowledgements have this optional field
 * @param steps by their number in the sequence that the seed gives
 */
record Sequence(
        long seed,
        Settings settings,
        Topic topic,
        SubType type,
        boolean sendsBatchSize,
        SortedMap<Integer, Operation> steps)
        implements Steps<Sequence> {

    /** So many consecutive seeds have the same settings and share their brokers. */
    static final int PER_ROUND = 50;

    List<Operation> operations() {
        return List.copyOf(steps.values());
    }

    @Override
    public List<Integer> numbers() {
        return List.copyOf(steps.keySet());
    }

    @Override
    public Sequence only(Collection<Integer> numbers) {
        SortedMap<Integer, Operation> kept = new TreeMap<>(steps);
        kept.keySet().retainAll(numbers);
        return new Sequence(seed, settings, topic, type, sendsBatchSize, kept);
    }

    boolean isShared() {
        return type == SubType.Shared || type == SubType.Key_Shared;
    }
}
