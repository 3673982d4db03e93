package io.ackrecovery.it.support;

import com.google.common.collect.Streams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.zookeeper.ClientCnxn;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;

/**
 * Lies between brokers and one local ZooKeeper, and sees their reads and writes. To lose an answer, it breaks the connection once
 * ZooKeeper has carried out the write. The broker connects again, and keeps its session. Thread-safe.
 */
public final class ZooKeeperRelay implements AutoCloseable {

    public enum Kind {
        CREATE,
        SET,
        DELETE
    }

    /** @param content one character for each byte */
    public record Write(Kind kind, String path, String content) {}

    private record Loss(Predicate<Write> of, boolean becomesError, CompletableFuture<Write> lost) {}

    private record FailedRead(Predicate<String> of, boolean breaksConnection, CompletableFuture<String> failed) {}

    /** In an answer: after its length, the id of the request and that of the transaction. */
    private static final int ERROR_OFFSET = 2 * Integer.BYTES + Long.BYTES;

    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Loss> losses = new ConcurrentLinkedQueue<>();
    private final Queue<FailedRead> failedReads = new ConcurrentLinkedQueue<>();
    private volatile boolean isAway;
    private TcpRelay relay;

    /** Leads a broker through this relay. */
    public synchronized void configure(ServiceConfiguration conf) {
        if (relay == null) {
            int port = Integer.parseInt(conf.getMetadataStoreUrl().replace("zk:127.0.0.1:", ""));
            try {
                relay = new TcpRelay(List.of(port), Duration.ZERO, Connection::new);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        conf.setMetadataStoreUrl("zk:" + relay.address());
        conf.setConfigurationMetadataStoreUrl(conf.getMetadataStoreUrl());
    }

    /** Loses the answer to the next such write that succeeds, unless the result is cancelled first. */
    public CompletableFuture<Write> loseAnswerTo(Predicate<Write> write) {
        return add(new Loss(write, false, new CompletableFuture<>()));
    }

    /** Like {@link #loseAnswerTo}, but the broker gets an error, and its client does not repeat the write. */
    public CompletableFuture<Write> failAnswerTo(Predicate<Write> write) {
        return add(new Loss(write, true, new CompletableFuture<>()));
    }

    private CompletableFuture<Write> add(Loss loss) {
        losses.add(loss);
        return loss.lost();
    }

    /**
     * Breaks the connection at the next read of such a path, unless the result is cancelled first. Pulsar's client
     * repeats most reads then, but not the question whether a path exists.
     */
    public CompletableFuture<String> breakAtRead(Predicate<String> path) {
        return add(new FailedRead(path, true, new CompletableFuture<>()));
    }

    /** Like {@link #breakAtRead}, but the broker gets an error, for all reads of that batch. Tests each read once. */
    public CompletableFuture<String> failRead(Predicate<String> path) {
        return add(new FailedRead(path, false, new CompletableFuture<>()));
    }

    private CompletableFuture<String> add(FailedRead read) {
        failedReads.add(read);
        read.failed().whenComplete((path, cancelled) -> failedReads.remove(read));
        return read.failed();
    }

    /** Holds back all requests but pings during these steps. So ZooKeeper answers nothing, and the sessions stay. */
    public void whileAway(RunningBroker.Steps steps) throws Exception {
        isAway = true;
        try {
            steps.run();
        } finally {
            isAway = false;
        }
    }

    /** All writes that brokers have sent, also those that have failed. */
    public List<Write> writes() {
        return List.copyOf(writes);
    }

    @Override
    public synchronized void close() throws IOException {
        if (relay != null) {
            relay.close();
        }
    }

    private final class Connection implements TcpRelay.Conversation {
        private record Awaited(boolean isBatch, List<Write> writes) {}

        /** By the id of the request. */
        private final Map<Integer, Awaited> awaited = new ConcurrentHashMap<>();

        /** ZooKeeper notifies of a change before it answers, and a broken connection loses both. */
        private final ByteArrayOutputStream notifications = new ByteArrayOutputStream();

        /** The requests of an absence. They go with the first packet after it; Pulsar sends one every few seconds. */
        private final ByteArrayOutputStream held = new ByteArrayOutputStream();

        /** The ids of the reads whose answers become errors. */
        private final Set<Integer> failing = ConcurrentHashMap.newKeySet();

        /** The first packet in each direction has no header. */
        private boolean hasRequestedSession;

        /** An answer is lost. The connection lasts until the other awaited writes are answered, and passes nothing on. */
        private boolean isBreaking;

        @Override
        public byte[] request(InputStream client) throws IOException {
            boolean isFirst = !hasRequestedSession;
            byte[] packet = packet(client);
            byte[] passed = onRequest(packet);
            if (isFirst || read(contentOf(packet), new RequestHeader()).getType() == OpCode.ping) {
                return passed;
            }
            held.write(passed);
            if (isAway) {
                return new byte[0];
            }
            byte[] all = held.toByteArray();
            held.reset();
            return all;
        }

        private synchronized byte[] onRequest(byte[] packet) throws IOException {
            if (isBreaking) {
                return new byte[0];
            }
            if (hasRequestedSession) {
                InputArchive in = contentOf(packet);
                RequestHeader header = read(in, new RequestHeader());
                List<Write> sent = writesOf(header.getType(), in);
                writes.addAll(sent);
                onReads(packet);
                if (losses.stream()
                        .anyMatch(loss -> !loss.lost().isDone() && sent.stream().anyMatch(loss.of()))) {
                    awaited.put(header.getXid(), new Awaited(header.getType() == OpCode.multi, sent));
                }
            }
            hasRequestedSession = true;
            return packet;
        }

        private void onReads(byte[] packet) throws IOException {
            InputArchive in = contentOf(packet);
            RequestHeader header = read(in, new RequestHeader());
            for (String path : readsOf(header.getType(), in)) {
                for (FailedRead read : failedReads) {
                    if (read.of().test(path) && read.failed().complete(path)) {
                        if (read.breaksConnection()) {
                            throw new IOException("the read is lost");
                        }
                        failing.add(header.getXid());
                    }
                }
            }
        }

        @Override
        public byte[] response(InputStream zooKeeper) throws IOException {
            return onResponse(packet(zooKeeper));
        }

        private synchronized byte[] onResponse(byte[] packet) throws IOException {
            if (failing.remove(ByteBuffer.wrap(packet).getInt(Integer.BYTES))) {
                ByteBuffer.wrap(packet).putInt(ERROR_OFFSET, Code.SYSTEMERROR.intValue());
            }
            if (awaited.isEmpty()) {
                return packet;
            }
            InputArchive in = contentOf(packet);
            ReplyHeader header = read(in, new ReplyHeader());
            if (header.getXid() == ClientCnxn.NOTIFICATION_XID) {
                notifications.write(packet);
                return new byte[0];
            }
            Awaited request = awaited.remove(header.getXid());
            if (request != null && header.getErr() == 0 && !(request.isBatch() && hasFailed(in))) {
                // One batch can have the writes of several losses.
                for (Loss loss : losses) {
                    if (request.writes().stream().filter(loss.of()).anyMatch(loss.lost()::complete)) {
                        isBreaking |= !loss.becomesError();
                        ByteBuffer.wrap(packet).putInt(ERROR_OFFSET, Code.SYSTEMERROR.intValue());
                    }
                }
            }
            if (isBreaking) {
                if (awaited.isEmpty()) {
                    throw new IOException("the answer is lost");
                }
                return new byte[0];
            }
            notifications.write(packet);
            byte[] all = notifications.toByteArray();
            notifications.reset();
            return all;
        }
    }

    private static boolean hasFailed(InputArchive batch) throws IOException {
        return read(batch, new MultiResponse()).getResultList().stream()
                .anyMatch(OpResult.ErrorResult.class::isInstance);
    }

    private static List<Write> writesOf(int type, InputArchive in) throws IOException {
        List<Record> requests = new ArrayList<>();
        switch (type) {
            case OpCode.multi -> read(in, new MultiOperationRecord()).forEach(op -> requests.add(op.toRequestRecord()));
            case OpCode.create, OpCode.create2, OpCode.createContainer -> requests.add(read(in, new CreateRequest()));
            case OpCode.setData -> requests.add(read(in, new SetDataRequest()));
            case OpCode.delete -> requests.add(read(in, new DeleteRequest()));
            default -> {}
        }
        return requests.stream().map(ZooKeeperRelay::describe).toList();
    }

    private static List<String> readsOf(int type, InputArchive in) throws IOException {
        return switch (type) {
            case OpCode.multiRead ->
                Streams.stream(read(in, new MultiOperationRecord()))
                        .map(Op::getPath)
                        .toList();
            // These requests begin with their path.
            case OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2, OpCode.sync ->
                List.of(in.readString(""));
            default -> List.of();
        };
    }

    private static Write describe(Record request) {
        if (request instanceof CreateRequest create) {
            return new Write(Kind.CREATE, create.getPath(), text(create.getData()));
        }
        return request instanceof SetDataRequest set
                ? new Write(Kind.SET, set.getPath(), text(set.getData()))
                : new Write(Kind.DELETE, ((DeleteRequest) request).getPath(), "");
    }

    private static String text(byte[] data) {
        return data == null ? "" : new String(data, StandardCharsets.ISO_8859_1);
    }

    /** Includes the length with which a packet begins. */
    static byte[] packet(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int length = in.readInt();
        byte[] packet =
                ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
        in.readFully(packet, Integer.BYTES, length);
        return packet;
    }

    private static InputArchive contentOf(byte[] packet) {
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(packet, Integer.BYTES, packet.length));
    }

    private static <T extends Record> T read(InputArchive in, T record) throws IOException {
        record.deserialize(in, "");
        return record;
    }
}
