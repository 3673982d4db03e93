package io.ackrecovery.it.support;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Records every call to real logs, and can inject faults into any of them. */
public final class TappedLogs implements PendingAckLogs {

    /** A call and its result. */
    public static final class Tapped {
        private final String log;
        private final Call call;
        private final long beganAt = System.nanoTime();
        private volatile long endedAt;
        private volatile Throwable failure;

        Tapped(String log, Call call) {
            this.log = log;
            this.call = call;
        }

        public String log() {
            return log;
        }

        public Call call() {
            return call;
        }

        public long beganAt() {
            return beganAt;
        }

        /** 0 until the call has completed. */
        public long endedAt() {
            return endedAt;
        }

        /** Null if the call succeeded or has not completed. */
        public Throwable failure() {
            return failure;
        }

        /** Ignores further answers. */
        private synchronized void ended(Object value, Throwable withFailure) {
            if (endedAt == 0) {
                failure = withFailure;
                endedAt = System.nanoTime();
            }
        }

        @Override
        public String toString() {
            return call + " of " + log + (failure == null ? "" : ": " + failure);
        }
    }

    private final PendingAckLogs real;
    private final Queue<Tapped> calls = new ConcurrentLinkedQueue<>();
    private final Map<String, AtomicInteger> counts = new ConcurrentHashMap<>();
    private final Map<String, Fault> faults = new ConcurrentHashMap<>();
    private final NavigableMap<LogPosition, Fault> badEntries = new ConcurrentSkipListMap<>();

    public TappedLogs(PendingAckLogs real) {
        this.real = real;
    }

    /** Injects a fault into the n-th call of a kind on a log, starting with 1. */
    public TappedLogs on(String log, Call call, int nth, Fault fault) {
        faults.put(log + call + nth, fault);
        return this;
    }

    /** Injects a fault into reads that start at this entry. Reads that start before it end before it. */
    public TappedLogs onReadsOf(LogPosition entry, Fault fault) {
        badEntries.put(entry, fault);
        return this;
    }

    /** All calls of a kind on a log, in order. */
    public List<Tapped> calls(String log, Call call) {
        return calls.stream()
                .filter(tapped -> tapped.log.equals(log) && tapped.call == call)
                .toList();
    }

    /** The failed calls of a kind on a log. */
    public List<Tapped> failed(String log, Call call) {
        return calls(log, call).stream()
                .filter(tapped -> tapped.failure != null)
                .toList();
    }

    /** All calls on all logs. */
    public List<Tapped> calls() {
        return List.copyOf(calls);
    }

    /** All calls on a log. */
    public List<Tapped> calls(String log) {
        return calls.stream().filter(tapped -> tapped.log.equals(log)).toList();
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        return tap(name, Call.OPEN, () -> real.open(name, abandoned).thenApply(log -> new TappedLog(name, log)));
    }

    private <T> CompletionStage<T> tap(String log, Call call, Supplier<CompletionStage<T>> proceed) {
        return tap(log, call, Fault.none(), proceed);
    }

    private <T> CompletionStage<T> tap(
            String log, Call call, Fault defaultFault, Supplier<CompletionStage<T>> proceed) {
        Tapped tapped = new Tapped(log, call);
        calls.add(tapped);
        int nth =
                counts.computeIfAbsent(log + call, first -> new AtomicInteger()).incrementAndGet();
        return answer(faults.getOrDefault(log + call + nth, defaultFault), proceed)
                .whenComplete(tapped::ended);
    }

    private static <T> CompletionStage<T> answer(Fault fault, Supplier<CompletionStage<T>> proceed) {
        if (fault instanceof Fault.Stall) {
            return new CompletableFuture<>();
        }
        if (fault instanceof Fault.Fail fail) {
            return CompletableFuture.failedFuture(fail.failure());
        }
        if (fault instanceof Fault.Throwing throwing) {
            throw TappedLogs.<RuntimeException>sneaky(throwing.failure());
        }
        return proceed.get();
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> E sneaky(Throwable thrown) throws E {
        throw (E) thrown;
    }

    private final class TappedLog extends ForwardingLog {
        private final String name;

        TappedLog(String name, PendingAckLog log) {
            super(log);
            this.name = name;
        }

        @Override
        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
            Map.Entry<LogPosition, Fault> bad = badEntries.ceilingEntry(from);
            if (bad == null || bad.getKey().ledgerId() != from.ledgerId()) {
                return tap(name, Call.READ, () -> log.read(from, maxEntries, maxBytes));
            }
            long before = bad.getKey().entryId() - from.entryId();
            Fault fault = before == 0 ? bad.getValue() : Fault.none();
            int entries = (int) Math.min(maxEntries, before);
            return tap(name, Call.READ, fault, () -> log.read(from, entries, maxBytes));
        }

        @Override
        public CompletionStage<Void> confirmOwned() {
            return tap(name, Call.CONFIRM, log::confirmOwned);
        }

        @Override
        public CompletionStage<Optional<String>> evidenceAgainst(LogPosition position) {
            return tap(name, Call.EVIDENCE, () -> log.evidenceAgainst(position));
        }

        @Override
        public CompletionStage<Void> approve(ApprovedGaps gaps) {
            return tap(name, Call.APPROVE, () -> log.approve(gaps));
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            return tap(name, Call.TRIM, () -> log.trim(upTo));
        }

        @Override
        public CompletionStage<Void> close() {
            return tap(name, Call.CLOSE, log::close);
        }
    }
}
