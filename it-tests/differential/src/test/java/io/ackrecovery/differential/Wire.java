package io.ackrecovery.differential;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.protocol.Commands;

/** A connection to a broker on this machine, in Pulsar's binary protocol. Blocking. */
final class Wire implements Closeable {

    record Frame(BaseCommand command, ByteBuf payload) {}

    private final Socket socket;
    private final DataInputStream in;

    Wire(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Wait.LIMIT.toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    void connect() throws IOException {
        send(Commands.newConnect("none", "", "differential-test"));
        expect(BaseCommand.Type.CONNECTED);
    }

    void send(ByteBuf frame) throws IOException {
        try {
            socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
        } finally {
            frame.release();
        }
    }

    /** @throws IOException also if the broker sends an error */
    Frame read() throws IOException {
        ByteBuf frame = Unpooled.wrappedBuffer(in.readNBytes(in.readInt()));
        BaseCommand command = new BaseCommand();
        command.parseFrom(frame, frame.readInt());
        if (command.getType() == BaseCommand.Type.ERROR) {
            throw new IOException(
                    command.getError().getError() + ": " + command.getError().getMessage());
        }
        return new Frame(command, frame);
    }

    BaseCommand expect(BaseCommand.Type... types) throws IOException {
        BaseCommand command = read().command();
        if (!List.of(types).contains(command.getType())) {
            throw new IOException("received " + command.getType() + " instead of " + List.of(types));
        }
        return command;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
