package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.store.record.TxnId;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The state of a search of all logs for some transactions.
 *
 * @param overall without anything about a transaction
 * @param othersOpen the topics in which, or in whose subscriptions, another transaction seems open
 */
public record Searched(SearchProgress overall, Map<TxnId, SearchProgress> byTransaction, Set<String> othersOpen) {

    public SearchProgress of(TxnId transaction) {
        return Objects.requireNonNull(byTransaction.get(transaction));
    }
}
