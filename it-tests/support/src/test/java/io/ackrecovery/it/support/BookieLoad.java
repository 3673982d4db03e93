package io.ackrecovery.it.support;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.apache.bookkeeper.bookie.Bookie;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieRequestProcessor;
import org.apache.bookkeeper.proto.BookieServer;

/** Counts the reads of one bookie in this JVM, and limits their rate as a disk would. Thread-safe. */
public final class BookieLoad {
    public static final int UNLIMITED = 0;

    /** An entry takes as long as one more read for each such part of it. */
    private static final int BYTES_PER_READ = 16 << 10;

    /** Makes up for threads that wake late. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Map<Long, AtomicInteger> reads = new ConcurrentHashMap<>();
    private final Map<Long, LongPredicate> hidden = new ConcurrentHashMap<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicInteger mostPending = new AtomicInteger();
    private final AtomicLong busyUntil = new AtomicLong(System.nanoTime());
    private final AtomicLong servedBytes = new AtomicLong();
    private final AtomicLong entryLogBytes = new AtomicLong();
    private volatile int readsPerSecond = UNLIMITED;
    private volatile int entryLogBytesPerSecond = UNLIMITED;

    /** Sets the read threads and queues of Pulsar's bookkeeper.conf. */
    static void useProductionQueues(ServerConfiguration conf) {
        conf.setNumReadWorkerThreads(8);
        conf.setNumHighPriorityWorkerThreads(8);
        conf.setMaxPendingReadRequestPerThread(2_500);
    }

    /** To be repeated after each start of the bookie. */
    public void attach(BookieServer bookie) throws ReflectiveOperationException {
        Interception.wrapField(
                BookieRequestProcessor.class, "bookie", bookie.getBookieRequestProcessor(), this::onStorageCall);
    }

    /** Counts what a bookie with {@code DbLedgerStorage} reads from its entry logs, until it stops. */
    public void watchEntryLogs(BookieServer bookie) throws ReflectiveOperationException {
        Object storage = bookie.getBookie().getLedgerStorage();
        for (Object folder : (List<?>) Interception.field(storage.getClass(), "ledgerStorageList", storage)) {
            Interception.wrapField(folder.getClass(), "entryLogger", folder, (real, method, arguments) -> {
                Object result = Interception.proceed(real, method, arguments);
                if (result instanceof ByteBuf entry) {
                    entryLogBytes.addAndGet(entry.readableBytes());
                    awaitDisk(entry.readableBytes(), entryLogBytesPerSecond);
                }
                return result;
            });
        }
    }

    /** Unlike the rate of {@link #reset}, this slows down the bookie's read-ahead, and not its cache. */
    public void limitEntryLogs(int bytesPerSecond) {
        entryLogBytesPerSecond = bytesPerSecond;
    }

    public long entryLogBytes() {
        return entryLogBytes.get();
    }

    public long servedBytes() {
        return servedBytes.get();
    }

    /** Sets the rate, and starts all counts over. */
    public void reset(int newReadsPerSecond) {
        readsPerSecond = newReadsPerSecond;
        reads.clear();
        servedBytes.set(0);
        entryLogBytes.set(0);
        refused.set(0);
        pending.set(0);
        mostPending.set(0);
    }

    /** From now on, the bookie answers that it lacks these entries of the ledger. */
    public void hide(long ledger, LongPredicate entries) {
        hidden.put(ledger, entries);
    }

    /** How many entries of this ledger the bookie has read. */
    public int reads(long ledger) {
        return reads.getOrDefault(ledger, new AtomicInteger()).get();
    }

    /** How many reads were answered with "too many requests". */
    public int refused() {
        return refused.get();
    }

    /** The requests to read that are unanswered now. */
    public int pending() {
        return pending.get();
    }

    /** The highest number of requests to read that were unanswered at once. */
    public int mostPending() {
        return mostPending.get();
    }

    private Object onStorageCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("readEntry")
                && hidden.getOrDefault((Long) arguments[0], entry -> false).test((Long) arguments[1])) {
            throw new Bookie.NoEntryException((Long) arguments[0], (Long) arguments[1]);
        }
        Object result = Interception.proceed(real, method, arguments);
        if (method.getName().equals("readEntry")) {
            reads.computeIfAbsent((Long) arguments[0], first -> new AtomicInteger())
                    .incrementAndGet();
            int bytes = ((ByteBuf) result).readableBytes();
            servedBytes.addAndGet(bytes);
            awaitDisk(1 + bytes / BYTES_PER_READ, readsPerSecond);
        }
        return result;
    }

    private void awaitDisk(int count, int rate) {
        if (rate != UNLIMITED) {
            long earliest = System.nanoTime() - BURST_NANOS;
            long took = TimeUnit.SECONDS.toNanos(count) / rate;
            long done = busyUntil.updateAndGet(until -> Math.max(until, earliest) + took);
            while (System.nanoTime() < done) {
                LockSupport.parkNanos(done - System.nanoTime());
            }
        }
    }

    /** Call this on the channel's thread, before the bookie gets the request. */
    void onRequest(Object request, Channel channel) {
        if (request instanceof BookieProtocol.ReadRequest) {
            if (channel.pipeline().get(Responses.class) == null) {
                channel.pipeline().addLast(new Responses());
            }
            mostPending.accumulateAndGet(pending.incrementAndGet(), Math::max);
        }
    }

    private final class Responses extends ChannelOutboundHandlerAdapter {
        private static final Field OPERATION = field("opCode");
        private static final Field ERROR = field("errorCode");

        private static Field field(String name) {
            try {
                return Interception.accessible(BookieProtocol.Response.class, name);
            } catch (NoSuchFieldException changed) {
                throw new LinkageError("unexpected implementation of a bookie's response", changed);
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            if (message instanceof BookieProtocol.Response && isRead(OPERATION.getByte(message))) {
                pending.decrementAndGet();
                if (ERROR.getInt(message) == BookieProtocol.ETOOMANYREQUESTS) {
                    refused.incrementAndGet();
                }
            }
            super.write(context, message, promise);
        }

        private static boolean isRead(byte operation) {
            return operation == BookieProtocol.READENTRY || operation == BookieProtocol.BATCH_READ_ENTRY;
        }
    }
}
