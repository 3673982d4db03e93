package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static io.ackrecovery.faults.PulsarCluster.BOOKIES;
import static io.ackrecovery.faults.PulsarCluster.BROKERS;
import static io.ackrecovery.faults.RealApplication.FLINK;
import static io.ackrecovery.faults.RealApplication.SPRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Duplicates.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.SubscriptionStats;
import org.apache.pulsar.common.policies.data.TransactionMetadata;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs {@link RealApplication}s through unloads, the kill of a broker and an outage of bookies. Each input must then
 * have a result, and each further result a known cause.
 */
final class ApplicationRun {

    private static final int INPUTS_PER_SECOND = 5;
    private static final int UNLOADS = 15;

    /** Longer than the clients' timeouts for requests and sends. */
    private static final Duration OUTAGE = Duration.ofSeconds(40);

    /** After this time without a result, an application with waiting inputs has stalled. */
    private static final Duration STALL = Duration.ofSeconds(15);

    /** For the backlog after the faults, in which refused messages come again only after a minute. */
    private static final Duration DRAIN = Duration.ofMinutes(8);

    private static final String NO_COORDINATOR = "Could not get response from transaction meta store";
    private static final String CHECKPOINT = "Notified of checkpoint";
    private static final String BEGIN_FAILED = "CannotCreateTransactionException";

    private final PulsarCluster cluster;
    private final Options options;
    private final PulsarAdmin admin;
    private final List<Pipeline> pipelines = new ArrayList<>();

    ApplicationRun(PulsarCluster cluster, Options options) throws IOException {
        this.cluster = cluster;
        this.options = options;
        admin = cluster.admin();
    }

    /** Returns whether all rules hold. Stock brokers are the control: what they do is reported, and fails nothing. */
    boolean run() throws Exception {
        PulsarClient client = Application.client(cluster.serviceUrl());
        ScheduledExecutorService feeder = Executors.newSingleThreadScheduledExecutor();
        try {
            for (RealApplication application : options.applications()) {
                pipelines.add(new Pipeline(application, options.folder().resolve("" + application), cluster, client));
            }
            pipelines.forEach(Pipeline::send);
            PulsarCluster.awaitRecovery().atMost(PulsarCluster.START).until(this::allHaveResults);
            say("These applications run: %s", options.applications());
            feeder.scheduleWithFixedDelay(
                    () -> pipelines.forEach(Pipeline::send), 0, 1_000 / INPUTS_PER_SECOND, TimeUnit.MILLISECONDS);
            injectFaults();
            feeder.shutdown();
            feeder.awaitTermination(1, TimeUnit.MINUTES);
            awaitResults();
            return report() || options.provider().equals("stock");
        } finally {
            feeder.shutdownNow();
            pipelines.forEach(Pipeline::close);
        }
    }

    private void injectFaults() throws Exception {
        say("unload the topics %d times", UNLOADS);
        SplittableRandom random = new SplittableRandom(options.seed());
        for (int round = 0; round < UNLOADS; round++) {
            TimeUnit.MILLISECONDS.sleep(random.nextInt(3_000));
            for (Pipeline pipeline : pipelines) {
                RealApplication application = pipeline.application();
                String topic = random.nextInt(3) > 0 ? application.input() : application.output();
                request(() -> admin.topics().unload(topic));
            }
        }
        for (String namespace : List.of("pulsar/system", "public/default")) {
            awaitProgress();
            say("unload %s", namespace);
            request(() -> admin.namespaces().unload(namespace));
        }

        awaitProgress();
        String broker = cluster.brokerOf(PulsarCluster.retry(
                () -> admin.lookups().lookupTopic(pipelines.get(0).application().input())));
        say("kill %s", broker);
        cluster.kill(broker);
        cluster.start(broker);
        cluster.awaitReady();

        awaitProgress();
        say("kill %s", BOOKIES.get(0));
        cluster.kill(BOOKIES.get(0));
        awaitProgress();
        say("kill %s too, for %d s", BOOKIES.get(1), OUTAGE.toSeconds());
        cluster.kill(BOOKIES.get(1));
        TimeUnit.SECONDS.sleep(OUTAGE.toSeconds());
        cluster.start(BOOKIES.get(0));
        cluster.start(BOOKIES.get(1));
        cluster.awaitReady();

        awaitProgress();
        if (pipeline(FLINK).isPresent()) {
            restartFlink(pipeline(FLINK).get());
        }
    }

    /** The process is killed while it has a transaction open, which no later checkpoint knows. */
    private void restartFlink(Pipeline flink) throws Exception {
        String output = flink.application().output();
        holds(() -> admin.transactions().getTransactionBufferStats(output).ongoingTxnSize == 0);
        holds(() -> admin.transactions().getTransactionBufferStats(output).ongoingTxnSize > 0);
        say("restart the Flink job");
        flink.restart();
        awaitCheckpoints(flink);
    }

    /** Repeats a request that a fault has disturbed. A stock broker may never answer it. */
    private static void request(Faults.Command command) {
        if (!holds(() -> {
            command.run();
            return true;
        })) {
            say("The request was refused for %s", PulsarCluster.RECOVERY);
        }
    }

    private static boolean holds(Callable<Boolean> condition) {
        try {
            PulsarCluster.awaitRecovery().until(condition);
            return true;
        } catch (ConditionTimeoutException never) {
            return false;
        }
    }

    private Optional<Pipeline> pipeline(RealApplication application) {
        return pipelines.stream()
                .filter(pipeline -> pipeline.application() == application)
                .findFirst();
    }

    private boolean allHaveResults() {
        return pipelines.stream().allMatch(pipeline -> !pipeline.results().isEmpty());
    }

    /** Waits until each application has made progress since this call, so that the next fault hits traffic. */
    private void awaitProgress() {
        long since = System.currentTimeMillis();
        if (!holds(() -> pipelines.stream().allMatch(pipeline -> worksSince(pipeline, since)))) {
            say(
                    "No progress for %s: %s",
                    PulsarCluster.RECOVERY,
                    pipelines.stream()
                            .filter(pipeline -> !worksSince(pipeline, since))
                            .map(Pipeline::application)
                            .toList());
        }
    }

    private boolean worksSince(Pipeline pipeline, long since) {
        try {
            // Flink's results can be held back by a transaction that it has left.
            return pipeline.application() == FLINK
                    ? stats(pipeline).getLastAckedTimestamp() > since
                    : pipeline.results().stream().anyMatch(result -> result.at() > since);
        } catch (PulsarAdminException unavailable) {
            return false;
        }
    }

    private void awaitResults() throws Exception {
        say("All servers run again.");
        Map<Pipeline, Long> timeouts = new HashMap<>();
        for (Pipeline pipeline : pipelines) {
            pipeline.flush();
            timeouts.put(pipeline, pipeline.logged(NO_COORDINATOR));
        }
        if (pipeline(FLINK).isPresent()) {
            abortLeftovers(pipeline(FLINK).get());
        }
        long end = System.nanoTime() + DRAIN.toNanos();
        while (System.nanoTime() < end && !pipelines.stream().allMatch(Pipeline::isDone)) {
            for (Pipeline pipeline : List.copyOf(timeouts.keySet())) {
                Optional<String> reason = reasonToRestart(pipeline, timeouts.get(pipeline));
                if (reason.isPresent()) {
                    say("%s: restarting it, because %s", pipeline.application(), reason.get());
                    pipeline.restart();
                    timeouts.remove(pipeline);
                }
            }
            TimeUnit.SECONDS.sleep(2);
        }
    }

    /**
     * The cases in which the manual advises a restart. An application gets at most one.
     *
     * @param timeouts how many of its requests to a coordinator had timed out when the faults ended
     */
    private Optional<String> reasonToRestart(Pipeline pipeline, long timeouts) throws IOException {
        if (pipeline.isDone()) {
            return Optional.empty();
        }
        if (pipeline.logged(NO_COORDINATOR) > timeouts) {
            return Optional.of("its client is stuck on a closed connection to a coordinator");
        }
        if (pipeline.application() == SPRING
                && !worksSince(pipeline, ago(STALL))
                && pipeline.logged(BEGIN_FAILED) > 0) {
            return Optional.of("it holds %d messages after %d failures to begin a transaction"
                    .formatted(
                            PulsarCluster.retry(() -> stats(pipeline)).getUnackedMessages(),
                            pipeline.logged(BEGIN_FAILED)));
        }
        return Optional.empty();
    }

    private static long ago(Duration time) {
        return System.currentTimeMillis() - time.toMillis();
    }

    private SubscriptionStats stats(Pipeline pipeline) throws PulsarAdminException {
        return admin.topics()
                .getStats(pipeline.application().input(), true)
                .getSubscriptions()
                .get(RealApplication.SUBSCRIPTION);
    }

    private static void awaitCheckpoints(Pipeline flink) throws IOException {
        long before = flink.logged(CHECKPOINT);
        holds(() -> flink.logged(CHECKPOINT) >= before + 3);
    }

    /** Follows the manual: a transaction that has outlived later checkpoints of the job will never be committed. */
    private void abortLeftovers(Pipeline flink) throws Exception {
        holds(() -> stats(flink).getMsgBacklog() == 0);
        awaitCheckpoints(flink);
        String output = flink.application().output();
        for (TransactionMetadata open : PulsarCluster.retry(
                        () -> admin.transactions().getSlowTransactions(0, TimeUnit.SECONDS))
                .values()) {
            if (open.producedPartitions.keySet().stream().anyMatch(topic -> topic.endsWith(output))) {
                if (options.provider().equals("ours")) {
                    assertThat(cluster.api(BROKERS.get(0), "diagnosis?topic=" + output)
                                    .body())
                            .contains(open.txnId, "transaction_running");
                }
                say(
                        "flink: aborting %s; %d results are held back",
                        open.txnId, flink.withoutResult().size());
                String[] id = open.txnId.replaceAll("[()]", "").split(",");
                admin.transactions().abortTransaction(new TxnID(Long.parseLong(id[0]), Long.parseLong(id[1])));
            }
        }
    }

    private boolean report() throws IOException {
        boolean good = true;
        for (Pipeline pipeline : pipelines) {
            RealApplication application = pipeline.application();
            List<Result> results = pipeline.results();
            Set<MessageKey> lost = pipeline.withoutResult();
            Map<Cause, List<Result>> duplicates = Duplicates.of(application, pipeline.inputs(), results);
            Files.write(
                    options.folder().resolve(application + "/results"),
                    results.stream().map(Result::toString).toList());
            say(
                    "%s: %d inputs, %d without a result, duplicates: %s",
                    application,
                    pipeline.inputs().size(),
                    lost.size(),
                    duplicates.entrySet().stream()
                            .map(cause -> cause.getValue().size() + " " + cause.getKey())
                            .toList());
            List<Result> unknown = duplicates.getOrDefault(Cause.UNKNOWN, List.of());
            Stream.concat(lost.stream().limit(5), unknown.stream().limit(5)).forEach(each -> say("  %s", each));
            good &= lost.isEmpty() && unknown.isEmpty();
        }
        say(good ? "Each input has a result, and each duplicate a known cause." : "Rules were broken.");
        return good;
    }
}
