package io.ackrecovery.pulsar.guard;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/** A guard between a handle and its log. Passes on what a subclass does not override. */
abstract class AppendGuard implements Appends {

    final Appends next;
    final GuardedSubscription subscription;

    AppendGuard(Appends next, GuardedSubscription subscription) {
        this.next = next;
        this.subscription = subscription;
    }

    @Override
    public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        return next.individualAck(txn, positions);
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        return next.cumulativeAck(txn, position);
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        return next.commit(txn, type);
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        return next.abort(txn, type);
    }

    static CompletableFuture<Void> repeatRequest() {
        return CompletableFuture.failedFuture(notReady());
    }

    /** Coordinators repeat a request that fails in this way, after a second. */
    static ServiceUnitNotReadyException notReady() {
        return new ServiceUnitNotReadyException(
                "A cumulative acknowledgement is being written, committed or aborted: repeat the request");
    }
}
