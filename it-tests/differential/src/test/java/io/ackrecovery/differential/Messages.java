package io.ackrecovery.differential;

import java.util.BitSet;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An immutable set of messages, by their numbers in a {@link Topic}. */
final class Messages {

    static final Messages NONE = new Messages(new BitSet());

    private final BitSet numbers;

    private Messages(BitSet numbers) {
        this.numbers = numbers;
    }

    static Messages of(int... numbers) {
        BitSet set = new BitSet();
        IntStream.of(numbers).forEach(set::set);
        return new Messages(set);
    }

    /** @param to exclusive */
    static Messages range(int from, int to) {
        return NONE.changed(set -> set.set(from, to));
    }

    static Messages union(Stream<Messages> sets) {
        return sets.reduce(NONE, Messages::plus);
    }

    Messages plus(Messages other) {
        return changed(set -> set.or(other.numbers));
    }

    Messages minus(Messages other) {
        return changed(set -> set.andNot(other.numbers));
    }

    Messages within(Messages other) {
        return changed(set -> set.and(other.numbers));
    }

    boolean intersects(Messages other) {
        return numbers.intersects(other.numbers);
    }

    boolean containsAll(Messages other) {
        return other.minus(this).isEmpty();
    }

    boolean isEmpty() {
        return numbers.isEmpty();
    }

    int size() {
        return numbers.cardinality();
    }

    int first() {
        return numbers.nextSetBit(0);
    }

    int last() {
        return numbers.length() - 1;
    }

    IntStream stream() {
        return numbers.stream();
    }

    private Messages changed(Consumer<BitSet> change) {
        BitSet copy = (BitSet) numbers.clone();
        change.accept(copy);
        return new Messages(copy);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Messages messages && numbers.equals(messages.numbers);
    }

    @Override
    public int hashCode() {
        return numbers.hashCode();
    }

    @Override
    public String toString() {
        StringJoiner ranges = new StringJoiner(",", "{", "}");
        int from = first();
        while (from >= 0) {
            int to = numbers.nextClearBit(from);
            ranges.add(to == from + 1 ? Integer.toString(from) : from + "-" + (to - 1));
            from = numbers.nextSetBit(to);
        }
        return ranges.toString();
    }
}
