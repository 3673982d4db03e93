package io.ackrecovery.log.bookkeeper;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.api.ReadHandle;

/**
 * Repeats a slow read of one ledger on a second handle, whose client reads speculatively. A broker's client waits 30
 * seconds for a hanging bookie before it asks the next copy. The first success is used, and its handle goes first from
 * then on. Only a failure of the regular handle counts, so no read fails that would succeed without this. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks complete the answer.
final class HedgedReads {
    /** The speculative client needs one delay for each slow copy, so it gets several as its head start. */
    private static final int HEAD_START = 4;

    private static final long MAX_DELAY_MILLIS = Duration.ofHours(1).toMillis();

    private final ReadHandle regular;
    private final Supplier<CompletableFuture<ReadHandle>> open;
    private final Runnable onOvertaken;
    private Optional<CompletableFuture<ReadHandle>> speculative = Optional.empty();
    private boolean closed;
    private volatile boolean speculativeFirst;
    private volatile long delayMillis;

    /**
     * Opens nothing before it is needed.
     *
     * @param open opens the same ledger with the speculative client; called at most once
     * @param onOvertaken runs when the speculative handle answers a read that the regular one has received first
     */
    HedgedReads(
            ReadHandle regular,
            Supplier<CompletableFuture<ReadHandle>> open,
            Duration slowAfter,
            boolean speculativeFirst,
            Runnable onOvertaken) {
        this.regular = regular;
        this.open = open;
        this.delayMillis = slowAfter.toMillis();
        this.speculativeFirst = speculativeFirst;
        this.onOvertaken = onOvertaken;
    }

    <T> CompletableFuture<T> read(Function<ReadHandle, CompletableFuture<T>> read) {
        return read(read, CompletableFuture.completedFuture(true));
    }

    /**
     * The result of {@code read} must hold no buffer, because the later one of two results is dropped.
     *
     * @param wanted the delay begins when this is true. Until then, the read may just be queued behind our own
     */
    <T> CompletableFuture<T> read(Function<ReadHandle, CompletableFuture<T>> read, CompletableFuture<Boolean> wanted) {
        CompletableFuture<Result<T>> answer = new CompletableFuture<>();
        boolean swapped = speculativeFirst;
        long delay = delayMillis;
        CompletableFuture<Boolean> hedged = new CompletableFuture<>();
        wanted.thenAccept(isWanted -> {
            if (isWanted) {
                // An earlier read may have found the regular handle slow meanwhile.
                long patience = speculativeFirst ? 0 : delay;
                hedged.completeOnTimeout(true, swapped ? HEAD_START * delay : patience, TimeUnit.MILLISECONDS);
            }
        });
        Runnable readRegular = () -> Stages.forward(
                Stages.call(() -> read.apply(regular)).thenApply(value -> new Result<>(value, false)), answer);
        Runnable readSpeculative = () -> speculative()
                .thenCompose(read)
                .handle((value, failure) ->
                        failure == null ? answer.complete(new Result<>(value, true)) : hedged.complete(true));
        (swapped ? readSpeculative : readRegular).run();
        hedged.thenAccept(due -> {
            if (due && !answer.isDone()) {
                (swapped ? readRegular : readSpeculative).run();
            }
        });
        return answer.whenComplete((result, failure) -> hedged.complete(false)).thenApply(result -> {
            speculativeFirst = result.speculative();
            if (result.speculative() && !swapped) {
                onOvertaken.run();
            } else if (hedged.getNow(false)) {
                // All copies are slow. Repeating every read would add to their load.
                delayMillis = Math.min(MAX_DELAY_MILLIS, 2 * delay);
            }
            return result.value();
        });
    }

    boolean isSpeculativeFirst() {
        return speculativeFirst;
    }

    private record Result<T>(T value, boolean speculative) {}

    private CompletableFuture<ReadHandle> speculative() {
        CompletableFuture<ReadHandle> opening = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IllegalStateException("the reader is closed"));
            }
            if (speculative.isPresent()) {
                return speculative.get();
            }
            speculative = Optional.of(opening);
        }
        Stages.forward(Stages.call(open), opening);
        return opening;
    }

    /** Closes the speculative handle, also if it opens later. */
    void close() {
        Optional<CompletableFuture<ReadHandle>> opened;
        synchronized (this) {
            closed = true;
            opened = speculative;
        }
        opened.ifPresent(handle -> handle.thenCompose(ReadHandle::closeAsync));
    }
}
