package io.ackrecovery.differential;

import java.util.ArrayList;
import java.util.List;

/**
 * The messages that a sequence starts with, numbered through all partitions. An entry is one message or a batch.
 *
 * @param partitions the messages of each; with only one, the topic is not partitioned
 */
record Topic(List<Messages> partitions, List<Messages> entries) {

    /** @param batchSizes of the entries of each partition */
    static Topic of(int partitionCount, int... batchSizes) {
        List<Messages> partitions = new ArrayList<>();
        List<Messages> entries = new ArrayList<>();
        int next = 0;
        while (partitions.size() < partitionCount) {
            int first = next;
            for (int size : batchSizes) {
                entries.add(Messages.range(next, next + size));
                next += size;
            }
            partitions.add(Messages.range(first, next));
        }
        return new Topic(List.copyOf(partitions), List.copyOf(entries));
    }

    Messages all() {
        return Messages.union(partitions.stream());
    }

    int largestBatch() {
        return entries.stream().mapToInt(Messages::size).max().orElseThrow();
    }

    Messages partitionOf(int message) {
        return partitions.get(partitionIndex(message));
    }

    int partitionIndex(int message) {
        return message / partitions.get(0).size();
    }

    Messages entryOf(int message) {
        return wholeEntries(Messages.of(message));
    }

    /** The entries that have any of these messages. */
    List<Messages> entriesOf(Messages messages) {
        return entries.stream().filter(messages::intersects).toList();
    }

    /** These messages and the rest of their batches. */
    Messages wholeEntries(Messages messages) {
        return Messages.union(entriesOf(messages).stream());
    }

    /** Those of the messages that do not fill their batch. */
    Messages parts(Messages messages) {
        return messages.within(wholeEntries(all().minus(messages)));
    }

    /** This message and the earlier ones of its partition. */
    Messages upTo(int message) {
        return Messages.range(partitionOf(message).first(), message + 1);
    }

    /** This message and the later ones of its partition. */
    Messages from(int message) {
        return Messages.range(message, partitionOf(message).last() + 1);
    }

    /** Those of the messages that a mark-delete position can cover: whole entries from the start of a partition. */
    Messages prefix(Messages messages) {
        return messages.minus(
                Messages.union(entriesOf(all().minus(messages)).stream().map(entry -> from(entry.first()))));
    }
}
