package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that this broker runs on all, each on its own thread, and their results. Thread-safe; no method blocks. */
public final class EndRuns implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EndRuns.class);

    private static final int MAX_RUNNING = 8;
    private static final int MAX_KEPT = 32;

    /** Long enough to reload a page, or to reconnect. */
    private static final Duration KEPT_FOR = Duration.ofMinutes(10);

    /** How long a request waits for the result before it answers with the progress. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private record Job(
            String id, EndCommand command, Progress progress, Thread thread, CompletableFuture<EndReport> result) {}

    private final OwnBroker own;
    private final ThreadFactory threads;

    /** The oldest first. */
    private final Map<String, Job> jobs = new LinkedHashMap<>();

    private long begun;

    public EndRuns(OwnBroker own, ThreadFactory threads) {
        this.own = own;
        this.threads = threads;
    }

    /** A command that is repeated while it runs gets the progress of that run. Throws a {@link Refusal}. */
    public synchronized CompletionStage<EndReport> start(EndCommand command, String caller, Brokers brokers) {
        return answer(jobs.values().stream()
                .filter(job -> !job.result().isDone() && job.command().equals(command))
                .findFirst()
                .orElseGet(() -> begin(command, caller, brokers)));
    }

    private Job begin(EndCommand command, String caller, Brokers brokers) {
        if (jobs.values().stream().filter(job -> !job.result().isDone()).count() >= MAX_RUNNING) {
            throw new Refusal(
                    503, "this broker runs " + MAX_RUNNING + " commands for transactions; repeat the command later");
        }
        // With the time, so that a restarted broker does not answer for an earlier command.
        String id = own.clocks().wall() + "-" + ++begun;
        Progress progress = new Progress(own.clocks(), command.confirmed());
        EndRun run =
                new EndRun(command, own, new AllBrokers(brokers, caller, own.timeout(), own.maxBodyBytes()), progress);
        CompletableFuture<EndReport> result = new CompletableFuture<>();
        Job job = new Job(id, command, progress, threads.newThread(() -> run(run, id, result)), result);
        if (jobs.size() >= MAX_KEPT) {
            jobs.values().stream()
                    .filter(old -> old.result().isDone())
                    .findFirst()
                    .ifPresent(old -> jobs.remove(old.id()));
        }
        job.thread().start();
        jobs.put(id, job);
        return job;
    }

    private void run(EndRun run, String id, CompletableFuture<EndReport> result) {
        try {
            result.complete(run.run(id));
        } catch (RuntimeException | Error unexpected) {
            LOG.warn("A command for transactions has failed: {}", Causes.text(unexpected), unexpected);
            result.completeExceptionally(
                    new Refusal(500, "the command has failed, and may be repeated; see the log of broker " + own.id()));
        }
        Future<?> unused = own.schedule(KEPT_FOR, () -> forget(id));
    }

    private synchronized void forget(String id) {
        jobs.remove(id);
    }

    public synchronized CompletionStage<EndReport> progress(String id) {
        return answer(Optional.ofNullable(jobs.get(id))
                .orElseThrow(() -> new Refusal(404, "this broker no longer has that command; repeat it")));
    }

    private CompletionStage<EndReport> answer(Job job) {
        job.progress().onAsked();
        return job.result()
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(result -> result.orElseGet(() ->
                        EndReport.running(job.id(), own.id(), job.progress().text())));
    }

    @Override
    public synchronized void close() {
        jobs.values().forEach(job -> job.thread().interrupt());
    }
}
