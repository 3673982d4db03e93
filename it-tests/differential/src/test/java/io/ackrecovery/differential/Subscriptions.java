package io.ackrecovery.differential;

import java.util.Map;
import java.util.Optional;

/**
 * Acknowledgements and their pending-ack logs.
 *
 * @param maxBatch seeds with a larger batch are left out
 */
record Subscriptions(long maxBatch) implements Subject<Sequence, Driver> {

    /** With more, logs would queue for their checkpoints for longer than a sequence waits. */
    private static final int AT_ONCE = 16;

    @Override
    public Optional<Sequence> sequence(long seed) {
        return Optional.of(Generator.sequence(seed))
                .filter(sequence -> sequence.topic().largestBatch() <= maxBatch);
    }

    @Override
    public Driver player(Sequence sequence, int index) {
        return new Driver(sequence, "persistent://" + Broker.NAMESPACE + "/sequence" + index);
    }

    @Override
    public Comparison compare(Sequence sequence, Driver stock, Driver ours) {
        return new Comparison(sequence, stock.answers(), ours.answers());
    }

    @Override
    public int atOnce() {
        return AT_ONCE;
    }

    @Override
    public Map<String, String> settings() {
        return Map.of();
    }

    @Override
    public void prepare(Broker broker) throws Exception {
        // Stays open and holds the low-water mark, through which sequences would influence each other.
        broker.begin();
    }

    @Override
    public long provoked(Broker broker) throws Exception {
        return broker.checkpoints();
    }

    @Override
    public String unit() {
        return "checkpoints";
    }
}
