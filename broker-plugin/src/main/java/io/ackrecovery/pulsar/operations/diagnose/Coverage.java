package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a diagnosis has examined, and what it has left out, as sentences. */
record Coverage(Observations seen) {

    private static final int MAX_LISTED = 20;

    List<String> checked() {
        List<TopicFacts> loaded = seen.partitions().stream()
                .filter(each -> each.state() == State.LOADED)
                .toList();
        List<String> lines = new ArrayList<>();
        if (loaded.isEmpty()) {
            return lines;
        }
        lines.add((seen.partitions().size() == 1
                        ? "The topic is"
                        : loaded.size() + " of " + seen.partitions().size() + " partitions are")
                + " loaded on "
                + Draft.list(loaded.stream()
                        .map(each -> each.owner().broker())
                        .distinct()
                        .sorted()
                        .toList()) + ".");
        lines.add("Unfinished recoveries: "
                + seen.partitions().stream()
                        .mapToInt(each -> each.recoveries().size())
                        .sum() + ". Transactions that stayed open for a second: "
                + seen.transactions().size() + ".");
        Map<String, List<Subscription>> byName = loaded.stream()
                .flatMap(each -> each.subscriptions().stream())
                .collect(Collectors.groupingBy(Subscription::name, TreeMap::new, Collectors.toList()));
        byName.values().stream().limit(MAX_LISTED).map(Coverage::delivery).forEach(lines::add);
        if (loaded.stream().anyMatch(TopicFacts::untriedCompacted)) {
            lines.add("Not checked: the compacted ledgers after the first " + LocalFacts.MAX_CHECKED
                    + " partitions of a broker. Name a partition.");
        }
        loaded.stream()
                .filter(each -> each.stopsNew() != null)
                .limit(MAX_LISTED)
                .forEach(each -> lines.add(
                        "A new subscription of " + each.topic() + " that starts at or before entry " + each.stopsNew()
                                + " will stop, because that entry cannot be read. diagnose then prints its steps."));
        lines.add(
                "Not checked: the entries after each subscription's next one, except for known gaps, and for deletions"
                        + " among " + TopicGaps.MAX_LEDGERS + " ledgers"
                        + (seen.partitions().size() > LocalFacts.MAX_CHECKED
                                ? " in each of the first " + LocalFacts.MAX_CHECKED + " partitions of a broker."
                                : "."));
        seen.snapshotScan().notExamined().forEach(clause -> lines.add("Not checked: " + clause + "."));
        lines.add(
                "Not checked: producers, delayed messages, entry filters, and single keys of Key_Shared subscriptions.");
        return lines;
    }

    /** Omits the backlog, which also counts markers, and messages that were delivered or acknowledged. */
    private static String delivery(List<Subscription> partitions) {
        long unread = partitions.stream().mapToLong(Subscription::unread).sum();
        return "Subscription %s: %s of %s consumers can take messages. %s"
                .formatted(
                        partitions.get(0).name(),
                        partitions.stream()
                                .mapToInt(each -> each.consumers().ready())
                                .sum(),
                        partitions.stream()
                                .mapToInt(each -> each.consumers().connected())
                                .sum(),
                        unread == 0
                                ? "It has read all that can be delivered."
                                : "Still to be read: up to "
                                        + Draft.count(unread, "message or batch.", "messages or batches."));
    }

    List<String> incomplete(List<String> omitted) {
        Stream<String> brokers = Stream.concat(
                        seen.partitions().stream().map(TopicFacts::owner),
                        seen.transactions().stream()
                                .flatMap(each -> Stream.concat(
                                        Stream.of(each.coordinator()),
                                        each.participants().stream().map(TopicFacts::owner))))
                .filter(Owner::hasFailed)
                .map(owner -> owner.broker().isEmpty() ? "an owner" : "broker " + owner.broker());
        return Stream.of(brokers, omitted.stream(), seen.partitions().stream().flatMap(each -> each.omitted().stream()))
                .flatMap(clauses -> clauses)
                .distinct()
                .map(clause -> "Not examined: " + clause + ".")
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
