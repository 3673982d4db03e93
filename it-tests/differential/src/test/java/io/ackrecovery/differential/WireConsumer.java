package io.ackrecovery.differential;

import io.ackrecovery.differential.Answer.Failed;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandAckResponse;
import org.apache.pulsar.common.api.proto.CommandMessage;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.api.proto.ServerError;
import org.apache.pulsar.common.protocol.Commands;

/**
 * A consumer that speaks Pulsar's binary protocol on its own connection. Unlike a client library, it sends exactly the
 * given fields, never groups or repeats a request, and leaves a transaction open after a refusal. Blocking.
 */
final class WireConsumer implements Closeable {

    private static final long CONSUMER = 1;
    private static final int PERMITS = 1_000_000;

    /** @param ackSet the batch indexes to pass to the application; empty for all */
    record Delivery(Position position, BitSet ackSet, long sequenceId) {}

    private final Wire wire;
    private final List<Delivery> deliveries = new ArrayList<>();
    private long requests;

    WireConsumer(int port) throws IOException {
        wire = new Wire(port);
    }

    void subscribe(String topic, String subscription, SubType type) throws IOException {
        subscribe(topic, subscription, request -> request.setSubType(type));
    }

    /** Subscribes as a reader does. The entry at the start may be delivered too. */
    void read(String topic, String subscription, Position start) throws IOException {
        subscribe(
                topic,
                subscription,
                request -> request.setSubType(SubType.Exclusive)
                        .setDurable(false)
                        .setStartMessageId()
                        .setLedgerId(start.getLedgerId())
                        .setEntryId(start.getEntryId()));
    }

    private void subscribe(String topic, String subscription, Consumer<CommandSubscribe> kind) throws IOException {
        wire.connect();
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.SUBSCRIBE);
        kind.accept(command.setSubscribe()
                .setTopic(topic)
                .setSubscription(subscription)
                .setConsumerName("consumer")
                .setConsumerId(CONSUMER)
                .setRequestId(++requests)
                .setInitialPosition(InitialPosition.Earliest));
        wire.send(Commands.serializeWithSize(command));
        await(BaseCommand.Type.SUCCESS);
    }

    Answer acknowledge(AckType type, List<MessageIdData> ids, Optional<TxnID> transaction) throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.ACK);
        CommandAck ack = command.setAck()
                .setConsumerId(CONSUMER)
                .setRequestId(++requests)
                .setAckType(type);
        ack.addAllMessageIds(ids);
        transaction.ifPresent(id -> ack.setTxnidMostBits(id.getMostSigBits()).setTxnidLeastBits(id.getLeastSigBits()));
        wire.send(Commands.serializeWithSize(command));
        CommandAckResponse response = await(BaseCommand.Type.ACK_RESPONSE).getAckResponse();
        if (!response.hasError()) {
            return Answer.DONE;
        }
        if (response.getError() == ServerError.TransactionConflict) {
            return Answer.REFUSED;
        }
        Failed failed = new Failed(response.getError() + (response.hasMessage() ? ": " + response.getMessage() : ""));
        if (transaction.isEmpty() && failed.isBehindCursor()) {
            return Answer.DONE;
        }
        throw new IOException(failed.reason());
    }

    /** The broker detaches the consumer. */
    void seek(Position position) throws IOException {
        wire.send(Commands.newSeek(CONSUMER, ++requests, position.getLedgerId(), position.getEntryId(), new long[0]));
        await(BaseCommand.Type.SUCCESS);
    }

    /** Nothing is delivered before this call. */
    void grantPermits() throws IOException {
        wire.send(Commands.newFlow(CONSUMER, PERMITS));
        roundTrip();
    }

    void awaitRedelivery(List<MessageIdData> ids) throws IOException {
        wire.send(Commands.newRedeliverUnacknowledgedMessages(CONSUMER, ids));
        await(BaseCommand.Type.MESSAGE);
    }

    /** All that the dispatcher has passed to the connection. */
    List<Delivery> deliveries() throws IOException {
        // The broker's event loop may answer a ping before it runs the writes that are in its queue.
        roundTrip();
        roundTrip();
        return List.copyOf(deliveries);
    }

    /** When this returns, the subscription accepts another exclusive consumer. */
    void detach() throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.CLOSE_CONSUMER);
        command.setCloseConsumer().setConsumerId(CONSUMER).setRequestId(++requests);
        wire.send(Commands.serializeWithSize(command));
        await(BaseCommand.Type.SUCCESS);
    }

    private void roundTrip() throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.PING);
        command.setPing();
        wire.send(Commands.serializeWithSize(command));
        await(BaseCommand.Type.PONG);
    }

    private BaseCommand await(BaseCommand.Type expected) throws IOException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < Wait.LIMIT.toNanos()) {
            Wire.Frame frame = wire.read();
            BaseCommand command = frame.command();
            if (command.getType() == BaseCommand.Type.MESSAGE) {
                deliveries.add(delivery(command.getMessage(), frame.payload()));
            }
            if (command.getType() == expected) {
                return command;
            }
        }
        throw new IOException("no " + expected + " within " + Wait.LIMIT.toSeconds() + " s");
    }

    private static Delivery delivery(CommandMessage message, ByteBuf payload) {
        MessageIdData id = message.getMessageId();
        long[] ackSet = IntStream.range(0, message.getAckSetsCount())
                .mapToLong(message::getAckSetAt)
                .toArray();
        return new Delivery(
                PositionFactory.create(id.getLedgerId(), id.getEntryId()),
                BitSet.valueOf(ackSet),
                Commands.parseMessageMetadata(payload).getSequenceId());
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
