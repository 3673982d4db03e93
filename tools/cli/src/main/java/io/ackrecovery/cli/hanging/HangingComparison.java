package io.ackrecovery.cli.hanging;

import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The result of comparing the logs; the components are fields of the JSON document.
 *
 * @param transactions ordered by id
 * @param notKnown which transactions could not be compared, and why
 */
public record HangingComparison(List<HangingTransaction> transactions, List<String> notKnown) {

    public static final HangingComparison NONE = new HangingComparison(List.of(), List.of());

    /** The report for an older document, which has no field {@code hanging}. */
    public static final HangingComparison UNRECORDED = new HangingComparison(
            List.of(), List.of("transactions in a document of an earlier version, which did not compare the logs"));

    public HangingComparison {
        transactions = List.copyOf(transactions);
        notKnown = List.copyOf(new TreeSet<>(notKnown));
    }

    /** @param shards the reports of the shards, from the earliest to the latest */
    public static HangingComparison merge(List<HangingComparison> shards) {
        Map<TxnId, List<HangingTransaction>> reports = shards.stream()
                .flatMap(shard -> shard.transactions.stream())
                .collect(Collectors.groupingBy(HangingTransaction::id, TreeMap::new, Collectors.toList()));
        return new HangingComparison(
                reports.values().stream().map(HangingTransaction::merge).toList(),
                shards.stream().flatMap(shard -> shard.notKnown.stream()).toList());
    }

    /** Only the transactions in which this topic or one of its subscriptions takes part. */
    public HangingComparison in(String topic) {
        return new HangingComparison(
                transactions.stream()
                        .filter(found -> found.participants().stream()
                                .anyMatch(one -> one.topic().equals(topic)))
                        .toList(),
                notKnown);
    }

    /** For the logs that were compared. */
    public CheckResult result() {
        return CheckResult.of(transactions.size(), notKnown);
    }

    /** The ids of the hanging transactions. Pulsar's own command cannot abort them, or may contradict a decision. */
    public Set<String> ids() {
        return transactions.stream().map(HangingTransaction::transaction).collect(Collectors.toSet());
    }
}
