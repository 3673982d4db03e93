package io.ackrecovery.log.bookkeeper;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.api.LedgerEntries;

/** A ledger whose reads succeed or fail at random. */
final class UnreliableHandle extends FakeHandle {
    private static final int LATEST_MILLIS = 250;

    /** The behavior of one read. */
    enum Behavior {
        GOOD,
        SHORT,
        DISORDERED,
        WITH_GAP,
        COPY_FAILS,
        FAILING,
        THROWING,
        UNSUPPORTED,
        NULL_RESULT
    }

    private final Random random;
    private final ScheduledExecutorService later;
    private final AtomicInteger pending = new AtomicInteger();
    private boolean readable = true;

    UnreliableHandle(long ledger, List<byte[]> payloads, Random random, ScheduledExecutorService later) {
        super(ledger, payloads);
        this.random = random;
        this.later = later;
    }

    /** Whether a delayed response is outstanding or being processed. */
    boolean isPending() {
        return pending.get() > 0;
    }

    @Override
    public CompletableFuture<LedgerEntries> readAsync(long first, long last) {
        return answer("read", first, last);
    }

    @Override
    public CompletableFuture<LedgerEntries> readUnconfirmedAsync(long first, long last) {
        return answer("unconfirmed", first, last);
    }

    private synchronized CompletableFuture<LedgerEntries> answer(String call, long first, long last) {
        Behavior behavior = Behavior.values()[random.nextInt(Behavior.values().length)];
        int delay = random.nextInt(3) == 0 ? random.nextInt(LATEST_MILLIS) : 0;
        calls.add(call + " " + first + "-" + last + " " + behavior + " after " + delay + " ms");
        if (behavior == Behavior.THROWING) {
            throw new IllegalStateException("thrown on purpose");
        }
        CompletableFuture<LedgerEntries> answer = answer(behavior, first, last);
        return delay == 0 ? answer : late(answer, delay);
    }

    private CompletableFuture<LedgerEntries> answer(Behavior behavior, long first, long last) {
        return switch (behavior) {
            case FAILING -> CompletableFuture.failedFuture(new BKException.BKNoSuchEntryException());
            case UNSUPPORTED -> CompletableFuture.failedFuture(new UnsupportedOperationException());
            case NULL_RESULT -> CompletableFuture.completedFuture(null);
            default -> CompletableFuture.completedFuture(some(behavior, first, last));
        };
    }

    private LedgerEntries some(Behavior behavior, long first, long last) {
        List<Long> ids =
                new ArrayList<>(LongStream.rangeClosed(first, last).boxed().toList());
        switch (behavior) {
            case SHORT ->
                ids.subList(1 + random.nextInt(ids.size()), ids.size()).clear();
            case DISORDERED -> Collections.shuffle(ids, random);
            case WITH_GAP -> {
                if (ids.size() > 1) {
                    ids.remove(random.nextInt(ids.size()));
                }
            }
            default -> {}
        }
        readable = behavior != Behavior.COPY_FAILS;
        return entries(ids);
    }

    @Override
    ByteBuf buffer(byte[] payload) {
        return new CountedBuffer(payload, readable || random.nextBoolean());
    }

    /** Runs all callbacks of the response before it stops counting as pending. */
    private CompletableFuture<LedgerEntries> late(CompletableFuture<LedgerEntries> answer, int delay) {
        CompletableFuture<LedgerEntries> late = new CompletableFuture<>();
        pending.incrementAndGet();
        later.schedule(
                () -> {
                    answer.whenComplete((entries, failure) -> {
                        if (failure == null) {
                            late.complete(entries);
                        } else {
                            late.completeExceptionally(failure);
                        }
                    });
                    pending.decrementAndGet();
                },
                delay,
                TimeUnit.MILLISECONDS);
        return late;
    }
}
