package io.ackrecovery.pulsar.operations.hanging.access;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.transactions.OpenTransactions;
import io.ackrecovery.store.internal.Decision;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** The messages that transactions have sent to a topic. */
public record LoadedBuffer(PersistentTopic topic, TopicTransactionBuffer buffer) implements LoadedParticipant {

    @Override
    public Participant describe(String state) {
        return new Participant(
                topic.getName(),
                null,
                isTerminated() ? state + "; " + Participants.TERMINATED : state,
                false,
                isTerminated());
    }

    private boolean isTerminated() {
        return topic.getManagedLedger().isTerminated();
    }

    @Override
    public CompletableFuture<?> recovered() {
        return buffer instanceof SupervisedTransactionBuffer ours
                ? ours.whenRecovered()
                : buffer.checkIfTBRecoverCompletely();
    }

    @Override
    public boolean isReady() {
        return buffer.checkIfReady() && !topic.isClosingOrDeleting();
    }

    @Override
    public List<TxnID> open() {
        return buffer.getOngoingTxnCount() == 0
                ? List.of()
                : List.copyOf(firstMessages().keySet());
    }

    @Override
    public boolean isOpen(TxnID transaction) {
        return firstMessage(transaction).isPresent();
    }

    /** Empty unless the transaction is open here. */
    public Optional<Position> firstMessage(TxnID transaction) {
        return OpenTransactions.find(StockInternals.ongoingTransactions(buffer), transaction, buffer);
    }

    private Map<TxnID, Position> firstMessages() {
        return OpenTransactions.all(StockInternals.ongoingTransactions(buffer), buffer);
    }

    @Override
    public Object lock() {
        return buffer;
    }

    /** The buffer knows an abort however far back its marker lies. */
    @Override
    public Trace trace(TxnID transaction, Set<Decision> markers) {
        Set<Decision> all = new HashSet<>(markers);
        if (buffer.isTxnAborted(transaction, null)) {
            all.add(Decision.ABORT);
        }
        return new Trace(isOpen(transaction), all);
    }

    @Override
    public Set<Fact> facts(Trace trace) {
        return trace.inTopic(isTerminated());
    }

    @Override
    public String heldBack(TxnID transaction) {
        return firstMessage(transaction)
                .map(first -> "holds back all messages from " + first + " to " + topic.getLastPosition())
                .orElse("has ended it");
    }

    @Override
    public Optional<String> obstacle(TxnID transaction, Others others) {
        return OpenTransactions.abortedAfter(transaction, open(), buffer.getStats(true).lowWaterMarks, others.mayEnd())
                .filter(other -> !isInDoubt(other)
                        && !(buffer instanceof SupervisedTransactionBuffer
                                && others.kept().contains(other)))
                .findFirst()
                .map(LoadedParticipant::wouldAbort);
    }

    @Override
    public CompletableFuture<Void> end(TxnID transaction, TxnAction action) {
        return topic.endTxn(transaction, action.getValue(), KEEP_OTHERS);
    }

    @Override
    public CompletableFuture<ManagedLedger> log() {
        return CompletableFuture.completedFuture(topic.getManagedLedger());
    }

    /** Whether entries that the recovery has not read may have ended the transaction. */
    public boolean isInDoubt(TxnID transaction) {
        return buffer instanceof SupervisedTransactionBuffer ours && ours.isInDoubt(transaction);
    }
}
