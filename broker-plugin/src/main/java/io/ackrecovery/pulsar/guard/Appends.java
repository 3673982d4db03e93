package io.ackrecovery.pulsar.guard;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * What a pending-ack handle asks its store to write. The handle calls this on its own thread, and checks and applies a
 * request only in its callback, whose thread {@link HandleCallbacks} explains. An end has the type {@code Cumulative}
 * if any transaction holds a cumulative acknowledgement.
 */
public interface Appends {

    CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions);

    CompletableFuture<Void> cumulativeAck(TxnID txn, Position position);

    CompletableFuture<Void> commit(TxnID txn, AckType type);

    CompletableFuture<Void> abort(TxnID txn, AckType type);
}
