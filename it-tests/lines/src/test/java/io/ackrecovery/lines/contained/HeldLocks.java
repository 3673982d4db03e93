package io.ackrecovery.lines.contained;

import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.commons.lang3.function.Failable;

/** A thread that holds the monitors of some objects, and the locks of the cursors among them, until it is closed. */
final class HeldLocks implements AutoCloseable {

    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final Thread holder;

    HeldLocks(List<?> objects) throws Exception {
        holder = new Thread(() -> hold(objects.iterator()), "lock-holder");
        holder.setDaemon(true);
        holder.start();
        held.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void hold(Iterator<?> objects) {
        if (!objects.hasNext()) {
            held.complete(null);
            released.join();
            return;
        }
        Object next = objects.next();
        Optional<Lock> ofCursor = Optional.of(next)
                .filter(ManagedCursorImpl.class::isInstance)
                .map(cursor -> ((ReadWriteLock)
                                Failable.get(() -> Interception.field(ManagedCursorImpl.class, "lock", cursor)))
                        .writeLock());
        synchronized (next) {
            ofCursor.ifPresent(Lock::lock);
            hold(objects);
            ofCursor.ifPresent(Lock::unlock);
        }
    }

    /** The names of the threads that wait for the holder, or for a thread that does. */
    List<String> waiting() {
        Map<Long, ThreadInfo> threads = Stream.of(
                        ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .collect(Collectors.toMap(ThreadInfo::getThreadId, thread -> thread));
        return threads.values().stream()
                .filter(thread -> Stream.iterate(
                                thread, Objects::nonNull, waiter -> threads.get(waiter.getLockOwnerId()))
                        .limit(threads.size())
                        .anyMatch(waiter -> holder.getName().equals(waiter.getLockOwnerName())))
                .map(ThreadInfo::getThreadName)
                .toList();
    }

    @Override
    public void close() {
        released.complete(null);
    }
}
