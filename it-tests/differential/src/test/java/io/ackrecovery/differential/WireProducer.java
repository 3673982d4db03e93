package io.ackrecovery.differential;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandSendError;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.ServerError;
import org.apache.pulsar.common.protocol.ByteBufPair;
import org.apache.pulsar.common.protocol.Commands;

/** A producer that, unlike a client library, shows each answer as it arrives and never sends again. Blocking. */
final class WireProducer implements Closeable {

    private static final long PRODUCER = 1;
    private static final String NAME = "producer";

    /** @param stored false if the broker does not allow the message */
    record Receipt(int message, boolean stored) {}

    private final Wire wire;
    private final List<ByteBuf> unsent = new ArrayList<>();

    WireProducer(int port) throws IOException {
        wire = new Wire(port);
    }

    void attach(String topic) throws IOException {
        wire.connect();
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.PRODUCER);
        command.setProducer()
                .setTopic(topic)
                .setProducerId(PRODUCER)
                .setProducerName(NAME)
                .setTxnEnabled(true)
                .setRequestId(1);
        wire.send(Commands.serializeWithSize(command));
        wire.expect(BaseCommand.Type.PRODUCER_SUCCESS);
    }

    /** @param message becomes the sequence id */
    void add(int message, Optional<TxnID> transaction) {
        MessageMetadata metadata = new MessageMetadata()
                .setProducerName(NAME)
                .setSequenceId(message)
                .setPublishTime(1);
        transaction.ifPresent(
                id -> metadata.setTxnidMostBits(id.getMostSigBits()).setTxnidLeastBits(id.getLeastSigBits()));
        ByteBufPair frame = Commands.newSend(
                PRODUCER, message, 1, Commands.ChecksumType.Crc32c, metadata, Unpooled.wrappedBuffer(new byte[1]));
        unsent.add(Unpooled.copiedBuffer(frame.getFirst(), frame.getSecond()));
        frame.release();
    }

    /** Sends the added messages in one write, and waits for as many answers. */
    void flush(Consumer<Receipt> receipts) throws IOException {
        ByteBuf[] frames = unsent.toArray(ByteBuf[]::new);
        unsent.clear();
        wire.send(Unpooled.wrappedBuffer(frames));
        for (int i = 0; i < frames.length; i++) {
            receipts.accept(receipt());
        }
    }

    private Receipt receipt() throws IOException {
        BaseCommand answer = wire.expect(BaseCommand.Type.SEND_RECEIPT, BaseCommand.Type.SEND_ERROR);
        if (answer.hasSendReceipt()) {
            return new Receipt((int) answer.getSendReceipt().getSequenceId(), true);
        }
        CommandSendError error = answer.getSendError();
        if (error.getError() != ServerError.NotAllowedError) {
            throw new IOException(error.getError() + ": " + error.getMessage());
        }
        return new Receipt((int) error.getSequenceId(), false);
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
