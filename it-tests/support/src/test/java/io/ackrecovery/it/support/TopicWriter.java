package io.ackrecovery.it.support;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.protocol.Commands;

/** Writes to a loaded topic without a client or a coordinator. Calls may overlap. */
public record TopicWriter(PersistentTopic topic) {

    private static final long NO_LOW_WATER_MARK = -1;

    /** @param transaction null for a message outside transactions */
    public CompletableFuture<Position> send(TxnID transaction) {
        CompletableFuture<Position> sent = new CompletableFuture<>();
        Topic.PublishContext context = (failure, ledger, entry) -> {
            if (failure == null) {
                sent.complete(PositionFactory.create(ledger, entry));
            } else {
                sent.completeExceptionally(failure);
            }
        };
        ByteBuf message = message(transaction, 10);
        if (transaction == null) {
            topic.publishMessage(message, context);
        } else {
            topic.publishTxnMessage(transaction, message, context);
        }
        return sent.whenComplete((position, failure) -> message.release());
    }

    /** An entry of a topic. The caller releases it. */
    public static ByteBuf message(TxnID transaction, int payloadBytes) {
        MessageMetadata metadata =
                new MessageMetadata().setProducerName("writer").setSequenceId(1).setPublishTime(1);
        if (transaction != null) {
            metadata.setTxnidMostBits(transaction.getMostSigBits()).setTxnidLeastBits(transaction.getLeastSigBits());
        }
        return Commands.serializeMetadataAndPayload(
                Commands.ChecksumType.Crc32c, metadata, Unpooled.wrappedBuffer(new byte[payloadBytes]));
    }

    public CompletableFuture<Void> end(TxnID transaction, boolean commit) {
        TxnAction action = commit ? TxnAction.COMMIT : TxnAction.ABORT;
        return topic.endTxn(transaction, action.getValue(), NO_LOW_WATER_MARK);
    }
}
