package io.ackrecovery.pulsar.operations.hanging.access;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.guard.GuardedSubscription;
import io.ackrecovery.pulsar.transactions.OpenTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** What transactions have acknowledged in a subscription. */
public record LoadedSubscription(
        PersistentTopic topic, PersistentSubscription subscription, PendingAckHandleImpl handle)
        implements LoadedParticipant {

    @Override
    public Participant describe(String state) {
        return new Participant(topic.getName(), subscription.getName(), state, false);
    }

    @Override
    public CompletableFuture<?> recovered() {
        return handle.pendingAckHandleFuture();
    }

    @Override
    public boolean isReady() {
        return handle.checkIfReady() && !topic.isClosingOrDeleting();
    }

    @Override
    public List<TxnID> open() {
        List<TxnID> open = new ArrayList<>(0);
        // Not from the statistics, for which some releases lock the handle.
        if (!StockInternals.individualAcks(handle).isEmpty()) {
            open.addAll(individual().keySet());
        }
        cumulative().map(Pair::getKey).filter(id -> !open.contains(id)).ifPresent(open::add);
        return open;
    }

    @Override
    public boolean isOpen(TxnID transaction) {
        return cumulative().filter(ack -> ack.getKey().equals(transaction)).isPresent()
                || individual(transaction).isPresent();
    }

    private Optional<Map<Position, Position>> individual(TxnID transaction) {
        return OpenTransactions.find(StockInternals.individualAcks(handle), transaction, handle);
    }

    private Map<TxnID, Map<Position, Position>> individual() {
        return OpenTransactions.all(StockInternals.individualAcks(handle), handle);
    }

    @Override
    public Object lock() {
        return handle;
    }

    private Optional<Pair<TxnID, Position>> cumulative() {
        return Optional.ofNullable(StockInternals.cumulativeAck(handle));
    }

    @Override
    public Set<Fact> facts(Trace trace) {
        return trace.inSubscription();
    }

    @Override
    public String heldBack(TxnID transaction) {
        int entries = individual(transaction).map(Map::size).orElse(0);
        return cumulative()
                .filter(ack -> ack.getKey().equals(transaction))
                .map(ack -> "holds a cumulative acknowledgement up to " + ack.getValue()
                        + "; after an abort, reconnect its consumer")
                .orElse("holds back the acknowledged messages of " + entries + (entries == 1 ? " entry" : " entries"));
    }

    /** The handle takes each end for that of its cumulative acknowledgement, and so does a replay. */
    @Override
    public Optional<String> obstacle(TxnID transaction, Others others) {
        Optional<TxnID> holder = cumulative().map(Pair::getKey);
        return holder.isPresent()
                ? holder.filter(other -> !other.equals(transaction))
                        .map(other -> "transaction " + other + " has acknowledged cumulatively and must end first")
                : OpenTransactions.abortedAfter(
                                transaction, open(), handle.getStats(true).lowWaterMarks, others.mayEnd())
                        .filter(other -> !(GuardedSubscription.keepsAcks(handle)
                                && others.kept().contains(other)))
                        .findFirst()
                        .map(LoadedParticipant::wouldAbort);
    }

    @Override
    public CompletableFuture<Void> end(TxnID transaction, TxnAction action) {
        return subscription.endTxn(
                transaction.getMostSigBits(), transaction.getLeastSigBits(), action.getValue(), KEEP_OTHERS);
    }

    @Override
    public CompletableFuture<ManagedLedger> log() {
        return handle.getStoreManageLedger();
    }
}
