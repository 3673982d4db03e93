package io.ackrecovery.it.support;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The events of cluster processes, read from files. Times are from the machine's monotonic clock, which all processes share. */
public record NodeEvents(List<Event> all) {

    /**
     * The kinds of events. {@code VIOLATION} means that an entry was repeated or out of order, or that a recovery was not complete. {@code CALLED} and
     * {@code ANSWERED} surround a call that opens or reads a log.
     */
    public enum Kind {
        BEGAN,
        FAILED,
        RECOVERED,
        VIOLATION,
        CALLED,
        ANSWERED,
        MEMBERS,
        GOVERNOR,
        OUTAGE
    }

    /** @param what a log; for MEMBERS the number of nodes that answer; unused for GOVERNOR and OUTAGE */
    public record Event(Kind kind, long at, String what) {}

    /** Reads the events of all files, ordered by time. */
    public static NodeEvents read(List<Path> files) throws IOException {
        List<Event> all = new ArrayList<>();
        for (Path file : files) {
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(" ");
                if (parts.length == 3) {
                    all.add(new Event(Kind.valueOf(parts[0]), Long.parseLong(parts[1]), parts[2]));
                }
            }
        }
        all.sort((a, b) -> Long.compare(a.at(), b.at()));
        return new NodeEvents(all);
    }

    public long count(Kind kind, long from, long to) {
        return all.stream()
                .filter(event -> event.kind() == kind && event.at() >= from && event.at() < to)
                .count();
    }

    /** The logs that have at least one event of a kind. */
    public Set<String> logs(Kind kind) {
        return all.stream()
                .filter(event -> event.kind() == kind)
                .map(Event::what)
                .collect(Collectors.toSet());
    }

    public int recovered() {
        return logs(Kind.RECOVERED).size();
    }

    /** The first event of a kind at or after a time, or null. */
    public Event first(Kind kind, long from) {
        return all.stream()
                .filter(event -> event.kind() == kind && event.at() >= from)
                .findFirst()
                .orElse(null);
    }

    /** Writes events to a file. Each line is flushed at once, so that it is kept if the process is killed. */
    static final class Writer implements RecoveryObserver {
        private final PrintStream file;
        private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
        private OutcomeGauge gauge;

        Writer(Path path) throws IOException {
            file = new PrintStream(Files.newOutputStream(path), true);
        }

        void gauge(OutcomeGauge created) {
            gauge = created;
        }

        OutcomeGauge gauge() {
            return gauge;
        }

        @Override
        public void attemptBegan(String id, int attempt) {
            write(Kind.BEGAN, id);
        }

        @Override
        public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
            write(Kind.FAILED, id);
        }

        @Override
        public void ended(String id, Outcome outcome, int attempts, Duration took) {
            write(outcome instanceof Outcome.Complete ? Kind.RECOVERED : Kind.VIOLATION, id);
        }

        @Override
        public void outageBegan(int failing) {
            write(Kind.OUTAGE, "here");
        }

        /** Records the calls that open and read these logs. */
        PendingAckLogs recorded(PendingAckLogs logs) {
            return (name, abandoned) -> call(name, () -> logs.open(name, abandoned))
                    .thenApply(opened -> new ForwardingLog(opened) {
                        @Override
                        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                            return call(name, () -> log.read(from, maxEntries, maxBytes));
                        }
                    });
        }

        private <T> CompletionStage<T> call(String log, Supplier<CompletionStage<T>> call) {
            write(Kind.CALLED, log);
            return call.get().whenComplete((result, failure) -> write(Kind.ANSWERED, log));
        }

        /** A target that takes 20 ms for each batch, and reports entries that are repeated or out of order. */
        PendingAckTarget target(String log) {
            return new PendingAckTarget() {
                private LogPosition last = LogPosition.EARLIEST;

                @Override
                public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
                    for (PendingAckEntry entry : entries) {
                        if (!entry.position().isAfter(last)) {
                            write(Kind.VIOLATION, log);
                        }
                        last = entry.position();
                    }
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    watch.schedule(() -> done.complete(null), 20, TimeUnit.MILLISECONDS);
                    return done;
                }
            };
        }

        /** Records that this process has become the governor. */
        void governor() {
            write(Kind.GOVERNOR, "here");
        }

        /** Records once a second how many nodes answer. */
        void watch(ClusterNode node) {
            node.answer(question -> CompletableFuture.completedFuture("here"));
            watch.scheduleWithFixedDelay(
                    () -> node.ask(null, "").whenComplete((replies, failure) -> {
                        if (failure == null) {
                            write(
                                    Kind.MEMBERS,
                                    Integer.toString(node.members().size()
                                            - replies.silent().size()));
                        }
                    }),
                    1,
                    1,
                    TimeUnit.SECONDS);
        }

        private synchronized void write(Kind kind, String what) {
            file.println(kind + " " + System.nanoTime() + " " + what);
        }
    }
}
