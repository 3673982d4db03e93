package io.ackrecovery.it.support;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pulsar.broker.PulsarService;

/** A port on the loopback address that passes each connection to the next of some other local ports. */
final class TcpRelay implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket server = new ServerSocket(0, 100, LOOPBACK);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ThreadFactory threads = new DefaultThreadFactory("tcp-relay", true);
    private final List<Integer> targets;
    private final Supplier<Conversation> conversations;
    private volatile Duration latency;

    /** Reads what one connection passes on next, with one thread for each direction. An exception breaks the connection. */
    interface Conversation {
        default byte[] request(InputStream client) throws IOException {
            return available(client);
        }

        default byte[] response(InputStream target) throws IOException {
            return available(target);
        }

        private static byte[] available(InputStream in) throws IOException {
            int first = in.read();
            if (first < 0) {
                throw new EOFException();
            }
            byte[] bytes = new byte[1 + in.available()];
            bytes[0] = (byte) first;
            in.readNBytes(bytes, 1, bytes.length - 1);
            return bytes;
        }
    }

    private interface Direction {
        byte[] next(InputStream in) throws IOException;
    }

    /** Delays each response by {@code latency}, without limiting the throughput. */
    TcpRelay(List<Integer> targets, Duration latency) throws IOException {
        this(targets, latency, () -> new Conversation() {});
    }

    TcpRelay(List<Integer> targets, Duration latency, Supplier<Conversation> conversations) throws IOException {
        this.conversations = conversations;
        this.targets = targets;
        this.latency = latency;
        threads.newThread(this::accept).start();
    }

    static TcpRelay balancing(List<RunningBroker> brokers, Function<PulsarService, Optional<Integer>> port)
            throws IOException {
        return new TcpRelay(
                brokers.stream()
                        .map(running -> port.apply(running.broker()).orElseThrow())
                        .toList(),
                Duration.ZERO);
    }

    void setLatency(Duration next) {
        latency = next;
    }

    String address() {
        return LOOPBACK.getHostAddress() + ":" + server.getLocalPort();
    }

    private void accept() {
        for (int turn = 0; !server.isClosed(); turn++) {
            try {
                connect(server.accept(), targets.get(turn % targets.size()));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket client, int port) {
        sockets.add(client);
        try {
            Socket target = new Socket(LOOPBACK, port);
            sockets.add(target);
            Conversation conversation = conversations.get();
            threads.newThread(() -> copy(client, target, conversation::request, () -> Duration.ZERO))
                    .start();
            threads.newThread(() -> copy(target, client, conversation::response, () -> latency))
                    .start();
        } catch (IOException refused) {
            drop(client);
        }
    }

    private void copy(Socket from, Socket to, Direction direction, Supplier<Duration> delay) {
        ExecutorService writer = Executors.newSingleThreadExecutor(threads);
        try {
            to.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(from.getInputStream(), 65_536);
            while (true) {
                byte[] bytes = direction.next(in);
                writer.execute(after(delay.get(), () -> write(to, bytes)));
            }
        } catch (IOException closed) {
            drop(from);
        } finally {
            writer.execute(after(delay.get(), () -> drop(to)));
            writer.shutdown();
        }
    }

    /** Waits in the task, so that the bytes keep their order if the delay shrinks. */
    private static Runnable after(Duration delay, Runnable task) {
        long due = System.nanoTime() + delay.toNanos();
        return () -> {
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            task.run();
        };
    }

    private void write(Socket to, byte[] bytes) {
        try {
            to.getOutputStream().write(bytes);
        } catch (IOException closed) {
            drop(to);
        }
    }

    private void drop(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Closes the current connections. New ones are accepted. */
    void dropConnections() {
        List.copyOf(sockets).forEach(this::drop);
    }

    @Override
    public void close() throws IOException {
        server.close();
        dropConnections();
    }
}
