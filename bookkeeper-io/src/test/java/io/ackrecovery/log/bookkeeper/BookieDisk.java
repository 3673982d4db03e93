package io.ackrecovery.log.bookkeeper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.bookkeeper.bookie.Bookie;
import org.apache.bookkeeper.common.util.OrderedExecutor;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.commons.lang3.reflect.FieldUtils;

/** Faults in the storage of one bookie in this JVM. They end at {@link #close}, or when it restarts. Thread-safe. */
public final class BookieDisk implements AutoCloseable {
    private record Entry(long ledger, long id) {}

    private final OrderedExecutor readThreads;
    private final Set<Entry> corrupt = ConcurrentHashMap.newKeySet();
    private final Set<Entry> unreadable = ConcurrentHashMap.newKeySet();
    private final Set<Entry> absent = ConcurrentHashMap.newKeySet();
    private final Set<Long> forgotten = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> healed = new CompletableFuture<>();

    public BookieDisk(BookieServer bookie) throws ReflectiveOperationException {
        Object processor = bookie.getBookieRequestProcessor();
        readThreads = (OrderedExecutor) FieldUtils.readField(processor, "readThreadPool", true);
        Object real = FieldUtils.readField(processor, "bookie", true);
        Object faulty = Proxy.newProxyInstance(
                Bookie.class.getClassLoader(), new Class<?>[] {Bookie.class}, (proxy, method, arguments) -> {
                    try {
                        return onCall(real, method, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
        FieldUtils.writeField(processor, "bookie", faulty, true);
    }

    /** This copy of the entry no longer matches its digest. */
    public void corrupt(long ledger, long entry) {
        corrupt.add(new Entry(ledger, entry));
    }

    /** Each read of this copy of the entry fails with an I/O error. */
    public void makeUnreadable(long ledger, long entry) {
        unreadable.add(new Entry(ledger, entry));
    }

    /** The bookie answers that it does not have this ledger. */
    public void forget(long ledger) {
        forgotten.add(ledger);
    }

    /** The bookie answers that it does not have this entry. */
    public void forget(long ledger, long entry) {
        absent.add(new Entry(ledger, entry));
    }

    public Executor readThreadOf(long ledger) {
        return readThreads.chooseThread(ledger);
    }

    /** The reads of all ledgers of this thread wait. */
    public void block(Executor readThread) {
        readThread.execute(healed::join);
    }

    private Object onCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (healed.isDone() || !method.getName().equals("readEntry")) {
            return method.invoke(real, arguments);
        }
        Entry entry = new Entry((Long) arguments[0], (Long) arguments[1]);
        if (forgotten.contains(entry.ledger())) {
            throw new Bookie.NoLedgerException(entry.ledger());
        }
        if (absent.contains(entry)) {
            throw new Bookie.NoEntryException(entry.ledger(), entry.id());
        }
        if (unreadable.contains(entry)) {
            throw new IOException("bad sector at " + entry);
        }
        ByteBuf stored = (ByteBuf) method.invoke(real, arguments);
        return corrupt.contains(entry) ? withLastByteFlipped(stored) : stored;
    }

    private static ByteBuf withLastByteFlipped(ByteBuf stored) {
        ByteBuf copy = Unpooled.copiedBuffer(stored);
        stored.release();
        int last = copy.writerIndex() - 1;
        return copy.setByte(last, ~copy.getByte(last));
    }

    @Override
    public void close() {
        healed.complete(null);
    }
}
