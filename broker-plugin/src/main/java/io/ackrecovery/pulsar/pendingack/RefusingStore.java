package io.ackrecovery.pulsar.pendingack;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/** The store of a subscription without a log of its own. Unlike a failed handle, it allows consumers and aborts. */
record RefusingStore(String reason) implements PendingAckStore {

    @Override
    public void replayAsync(PendingAckHandleImpl handle, ExecutorService executor) {
        new MLPendingAckReplyCallBack(handle).replayComplete();
    }

    @Override
    public CompletableFuture<Void> appendIndividualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        return CompletableFuture.failedFuture(new NotAllowedException(reason));
    }

    @Override
    public CompletableFuture<Void> appendCumulativeAck(TxnID txn, Position position) {
        return CompletableFuture.failedFuture(new NotAllowedException(reason));
    }

    /** A stock broker may have logged acknowledgements of this transaction. Coordinators repeat the request. */
    @Override
    public CompletableFuture<Void> appendCommitMark(TxnID txn, AckType ackType) {
        return CompletableFuture.failedFuture(new ServiceUnitNotReadyException(reason));
    }

    @Override
    public CompletableFuture<Void> appendAbortMark(TxnID txn, AckType ackType) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return CompletableFuture.completedFuture(null);
    }
}
