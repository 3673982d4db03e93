package io.ackrecovery.log.internal.offload;

import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.ReadWindows.Use;
import io.ackrecovery.log.internal.Timing;
import io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets as many calls to offloaders run as the replays of a stock broker have, and one for each ledger. All offloaders of
 * a broker read on the same few blocking threads, and a call cannot be cancelled. So each further call would only make
 * consumers wait, and a call counts until it is answered, even if its caller has left. Only a call for the same ledger
 * with other settings takes its place, because the old endpoint may never answer.
 *
 * <p>The queue is bounded by the callers, each of which has one call. Thread-safe. Sends and completes calls without
 * its monitor.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks only keep the accounts.
public final class OffloaderCalls {
    private static final Comparator<Call<?>> BY_AGE = Comparator.<Call<?>>comparingLong(
                    call -> call.request.priority().number())
            .thenComparingLong(call -> call.number);

    /** Not one for each BookKeeper client: a broker can have several, and they share the offloaders' threads. */
    public static final OffloaderCalls OF_PROCESS = new OffloaderCalls(
            Timing.SYSTEM, Runtime.getRuntime().availableProcessors(), PlatformDependent.maxDirectMemory() / 4);

    /** A healthy call can download over 100 MB. It can also wait behind consumers. After this time, it hangs. */
    static final long MAX_SILENCE = TimeUnit.MINUTES.toNanos(2);

    /** The jclouds offloader gives up a silent server after 100 timeouts of 25 s. */
    static final long PRESUMED_LOST = TimeUnit.HOURS.toNanos(1);

    /**
     * What a call reads.
     *
     * @param storage see {@link TieredStorage}
     * @param copy the id of the offloaded ledger
     * @param settings see {@link TieredStorage#settingsOf}
     * @param bytes an estimate
     */
    public record Request(String storage, UUID copy, int settings, int entries, long bytes, Priority priority) {}

    private final Timing timing;
    private final long maxBytes;
    private final NavigableSet<Call<?>> waiting = new TreeSet<>(Comparator.<Call<?>, Boolean>comparing(
                    call -> !call.request.priority().urgent())
            .thenComparingLong(call -> call.request.priority().bytes())
            .thenComparing(BY_AGE));
    private final NavigableSet<Call<?>> waitingByAge = new TreeSet<>(BY_AGE);

    /** The oldest first. */
    private final List<Call<?>> running = new ArrayList<>();

    private int maxCalls;
    private long lastNumber;
    private boolean sending;
    private boolean ticking;

    /** Whether the last call has overtaken that of a shorter log. Bytes can run out before half of the places do. */
    private boolean hasOvertaken;

    /** @param maxBytes of all running calls; a larger call runs alone */
    public OffloaderCalls(Timing timing, int maxCalls, long maxBytes) {
        this.timing = timing;
        this.maxCalls = maxCalls;
        this.maxBytes = maxBytes;
    }

    /**
     * A stock broker assigns replays to its threads by hash, which leaves some idle: with 80 replays, about two of
     * eight. A call for each thread would make consumers wait longer, unless the offloader has as many threads.
     */
    public synchronized void matchStockThreads(int threads, int offloaderThreads) {
        maxCalls = Math.max(1, threads <= offloaderThreads ? threads : threads - threads / 4);
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** @param send must not block */
    public <T> Call<T> submit(Request request, Supplier<CompletionStage<T>> send) {
        Call<T> call;
        synchronized (this) {
            call = new Call<>(request, send, ++lastNumber);
            for (Call<?> earlier : running) {
                earlier.isReplaced |= earlier.request.copy().equals(request.copy())
                        && earlier.request.settings() != request.settings();
            }
            waiting.add(call);
            waitingByAge.add(call);
        }
        sendAdmitted();
        return call;
    }

    /** The entries of the running and waiting calls, by storage. */
    public synchronized List<Use> use() {
        return Stream.concat(running.stream(), waiting.stream())
                .map(call -> call.request.storage())
                .distinct()
                .map(storage -> new Use(storage, entries(running, storage), entries(waiting, storage)))
                .toList();
    }

    private static long entries(Collection<Call<?>> calls, String storage) {
        return calls.stream()
                .filter(call -> call.request.storage().equals(storage))
                .mapToLong(call -> call.request.entries())
                .sum();
    }

    /** Only one thread loops: calls that end at once would otherwise recurse through the whole queue. */
    private void sendAdmitted() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        for (Call<?> next = admit(); next != null; next = admit()) {
            next.send();
        }
    }

    private synchronized @Nullable Call<?> admit() {
        sending = false;
        Call<?> next = next().filter(this::fits).orElse(null);
        if (next != null) {
            hasOvertaken = !shortest().equals(Optional.of(next));
            next.sentAt = timing.nanos();
            next.advancedAt = next.sentAt;
            dequeue(next);
            running.add(next);
            keepTicking();
            sending = true;
        }
        return next;
    }

    /** Urgent logs go first. The oldest logs get half of the places, so that none starves, and the shortest the rest. */
    private Optional<Call<?>> next() {
        Optional<Call<?>> shortest = shortest();
        return shortest.filter(call -> hasOvertaken || call.request.priority().urgent())
                .or(() -> waitingByAge.stream()
                        .filter(this::isLedgerIdle)
                        .findFirst()
                        .filter(oldest -> 2 * runningOlderThan(oldest) < maxCalls))
                .or(() -> shortest);
    }

    private Optional<Call<?>> shortest() {
        return waiting.stream().filter(this::isLedgerIdle).findFirst();
    }

    /** The running calls that have a place. */
    private Stream<Call<?>> placed() {
        return running.stream().filter(call -> !call.isReplaced);
    }

    private long runningOlderThan(Call<?> call) {
        return placed().filter(other -> !other.hangs() && BY_AGE.compare(other, call) < 0)
                .count();
    }

    private boolean dequeue(Call<?> call) {
        waitingByAge.remove(call);
        return waiting.remove(call);
    }

    private boolean isLedgerIdle(Call<?> call) {
        return placed().noneMatch(other -> other.request.copy().equals(call.request.copy()));
    }

    private boolean fits(Call<?> call) {
        long calls = placed().count();
        long bytes = placed().mapToLong(other -> other.request.bytes()).sum();
        return calls == 0 || (calls < maxCalls && bytes + call.request.bytes() <= maxBytes);
    }

    private void keepTicking() {
        if (!ticking && !running.isEmpty()) {
            ticking = true;
            timing.after(MAX_SILENCE, this::failLostCalls);
        }
    }

    private void failLostCalls() {
        List<Call<?>> lost;
        synchronized (this) {
            ticking = false;
            keepTicking();
            lost = running.stream()
                    .filter(call -> timing.nanos() - call.sentAt >= PRESUMED_LOST)
                    .toList();
        }
        lost.forEach(call -> call.end(null, new TimeoutException("the offloader has not answered for an hour")));
    }

    /** A call from its submission to its answer. */
    public final class Call<T> {
        private final Request request;
        private final Supplier<CompletionStage<T>> send;
        private final long number;
        private final CompletableFuture<T> answer = new CompletableFuture<>();
        private long sentAt;
        private boolean isReplaced;

        /** When the call was sent, or an earlier one has ended, which may have had the same thread. */
        private long advancedAt;

        private Call(Request request, Supplier<CompletionStage<T>> send, long number) {
            this.request = request;
            this.send = send;
            this.number = number;
        }

        public CompletableFuture<T> answer() {
            return answer;
        }

        /** Whether the call may only be waiting for its turn, here or at the offloader's thread. */
        public boolean isQueued() {
            synchronized (OffloaderCalls.this) {
                return waiting.contains(this) ? hangingAhead().findAny().isEmpty() : running.contains(this) && !hangs();
            }
        }

        /**
         * Whether the call is unsent, and nothing is known about its storage. Behind a hanging call to the same storage, it
         * counts as unanswered itself, so that its ledger can be skipped.
         */
        public boolean isHeldBack() {
            synchronized (OffloaderCalls.this) {
                return waiting.contains(this)
                        && hangingAhead()
                                .noneMatch(other -> other.request.storage().equals(request.storage()));
            }
        }

        /** The hanging calls that keep this one from being sent. */
        private Stream<Call<?>> hangingAhead() {
            boolean allHang = placed().allMatch(Call::hangs);
            return placed().filter(other ->
                    allHang || (other.hangs() && other.request.copy().equals(request.copy())));
        }

        private boolean hangs() {
            return timing.nanos() - advancedAt >= MAX_SILENCE;
        }

        /** Fails the call, unless it was sent. */
        public void withdraw() {
            synchronized (OffloaderCalls.this) {
                if (!dequeue(this)) {
                    return;
                }
            }
            answer.completeExceptionally(new RejectedExecutionException("the read was abandoned"));
            sendAdmitted();
        }

        private void send() {
            CompletableFuture.completedFuture(send).thenCompose(Supplier::get).whenComplete(this::end);
        }

        private void end(@Nullable T result, @Nullable Throwable failure) {
            synchronized (OffloaderCalls.this) {
                running.stream()
                        .dropWhile(other -> other.number != number)
                        .forEach(later -> later.advancedAt = timing.nanos());
                running.remove(this);
            }
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
            sendAdmitted();
        }
    }
}
