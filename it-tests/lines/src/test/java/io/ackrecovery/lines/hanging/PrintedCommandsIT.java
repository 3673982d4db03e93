package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application copies inputs to results, and its transactions hang in every known way. An operator pastes what the
 * tools print. {@code -Dackrecovery.it.ending.seed=N} chooses the names, the order, and the tool for each transaction.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PrintedCommandsIT {

    private static final long SEED = Long.getLong("ackrecovery.it.ending.seed", 1);
    private static final List<Integer> INPUTS = List.of(0, 1, 2);

    private enum Way {
        ERASED_COMMIT,
        ERASED_ABORT,
        ERASED_WITH_ABORTED_RESULT,
        IN_DOUBT,
        STUCK_COMMIT,
        STUCK_ABORT,
        LATE_ACK,
        LATE_MESSAGE,
        SKIPPED_TOPIC,
        FAILOVER;

        boolean commits() {
            return this != ERASED_ABORT && this != STUCK_ABORT && this != FAILOVER;
        }
    }

    /** A topic as the application writes it, and the full names of its partitions. */
    private record Name(String written, List<String> partitions) {}

    private static TwoBrokers brokers;

    private final Random random = new Random(SEED);
    private final TransactionClient client = brokers.near().client();
    private final List<Job> jobs = new ArrayList<>();
    private final List<Integer> spellings = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = TwoBrokers.start(folder);
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.stop();
    }

    @Test
    void everyInputHasItsResultOrComesAgain() throws Exception {
        makeTransactionsHang();
        HangingResource near = new HangingResource(brokers.near());
        HangingResource far = new HangingResource(brokers.far());
        for (Job job : jobs) {
            Pause.until(() -> (near.report() + " " + far.report()).contains(job.id.toString()));
        }
        Map<String, List<String>> audited = brokers.audit();
        Map<String, List<String>> found = brokers.findHanging();

        SoftAssertions softly = new SoftAssertions();
        Collections.shuffle(jobs, random);
        for (Job job : jobs) {
            List<String> ofAudit = audited.get(job.id.toString());
            List<String> ofBrokers = found.get(job.id.toString());
            softly.assertThat(TwoBrokers.withoutTopics(ofBrokers))
                    .as("%s", job)
                    .isEqualTo(TwoBrokers.withoutTopics(ofAudit));
            paste(job, random.nextBoolean() ? ofAudit : ofBrokers);
            verify(job, softly);
        }
        softly.assertAll();
        assertThat(brokers.findHanging()).isEmpty();
        assertThat(brokers.audit()).isEmpty();
    }

    private void makeTransactionsHang() throws Exception {
        for (String partition : start(Way.ERASED_COMMIT).process().output.partitions()) {
            brokers.near().unload(partition);
        }
        start(Way.ERASED_ABORT).process();
        Job aborted = start(Way.ERASED_WITH_ABORTED_RESULT).process();
        for (String partition : aborted.output.partitions()) {
            brokers.endIn(partition, aborted.id, TxnAction.ABORT);
        }
        Job inDoubt = start(Way.IN_DOUBT).send(0);
        long lost = brokers.endLedgerOfCoordinator();
        inDoubt.acknowledge(0);
        brokers.loseAndSkip(lost);

        brokers.coordinators().update(start(Way.STUCK_COMMIT).process().id, TxnStatus.OPEN, TxnStatus.COMMITTING);
        brokers.coordinators().update(start(Way.STUCK_ABORT).process().id, TxnStatus.OPEN, TxnStatus.ABORTING);
        start(Way.LATE_ACK).process().commitById().acknowledge(1);
        start(Way.LATE_MESSAGE).process().commitById().send(1);
        Job skipped = start(Way.SKIPPED_TOPIC).process();
        for (String partition : skipped.input.partitions()) {
            brokers.near()
                    .broker()
                    .getTransactionBufferClient()
                    .commitTxnOnSubscription(
                            partition, TransactionClient.SUBSCRIPTION, 0, skipped.id.getLeastSigBits(), -1)
                    .get();
        }
        brokers.coordinators().commit(skipped.id);
        Job moved = start(Way.FAILOVER).process();
        moved.id = new HangingCases(brokers.near()).failOver(moved.transaction, 0, 1 + random.nextInt(50));
        moved.process();
    }

    private void paste(Job job, List<String> commands) throws Exception {
        assertThat(commands).noneMatch(command -> command.contains("--accept-loss"));
        String chosen = choose(commands, job.way.commits());
        // The tools cannot tell these two from a failover.
        boolean isPreview = (job.way == Way.LATE_MESSAGE || job.way == Way.SKIPPED_TOPIC) && !chosen.endsWith(" --yes");
        OperatorShell.Result result = brokers.shell().run(isPreview ? chosen + " --yes" : chosen);
        if (job.way == Way.ERASED_WITH_ABORTED_RESULT && result.output().contains("end it with --abort")) {
            result = brokers.shell().run(choose(commands, false));
        }
        assertThat(result.succeeded()).as("%s: %s", job, result.output()).isTrue();
    }

    private static String choose(List<String> commands, boolean commit) {
        return commands.stream()
                .filter(command -> command.contains(commit ? " --commit " : " --abort "))
                .findFirst()
                .orElse(commands.get(0));
    }

    private void verify(Job job, SoftAssertions softly) throws Exception {
        boolean isCommitted = job.way.commits() && job.way != Way.ERASED_WITH_ABORTED_RESULT;
        softly.assertThat(delivered(job.output)).as("results of %s", job).isEqualTo(isCommitted ? job.sent : List.of());
        softly.assertThat(delivered(job.input))
                .as("inputs of %s", job)
                .isEqualTo(INPUTS.subList(isCommitted ? 1 : 0, INPUTS.size()));
    }

    private static List<Integer> delivered(Name topic) throws Exception {
        List<Integer> all = new ArrayList<>();
        for (String partition : topic.partitions()) {
            all.addAll(brokers.delivered(partition));
        }
        return all;
    }

    private Job start(Way way) throws Exception {
        Job job = new Job(way, create(way + "-in"), create(way + "-out"), client.begin());
        try (Producer<Integer> producer = client.producer(job.input.written())) {
            for (int input : INPUTS) {
                producer.newMessage().key(way.name()).value(input).send();
            }
        }
        jobs.add(job);
        return job;
    }

    /** Uses each of three spellings, with and without partitions, before it repeats one. */
    private Name create(String local) throws Exception {
        if (spellings.isEmpty()) {
            spellings.addAll(List.of(0, 1, 2, 3, 4, 5));
        }
        int spelling = spellings.remove(random.nextInt(spellings.size()));
        String written = List.of("", "public/far/", random.nextBoolean() ? TwoBrokers.NEAR : TwoBrokers.FAR)
                        .get(spelling % 3)
                + local;
        TopicName topic = TopicName.get(written);
        List<String> partitions = List.of(topic.toString());
        if (spelling >= 3) {
            brokers.near().broker().getAdminClient().topics().createPartitionedTopic(written, 2);
            partitions = List.of(
                    topic.getPartition(0).toString(), topic.getPartition(1).toString());
        }
        client.subscribe(written).close();
        return new Name(written, partitions);
    }

    /** One transaction with its own topics. Its messages have one key, and so one partition. */
    private final class Job {

        private final Way way;
        private final Name input;
        private final Name output;
        private final Transaction transaction;
        private final List<Integer> sent = new ArrayList<>();
        private TxnID id;

        Job(Way way, Name input, Name output, Transaction transaction) {
            this.way = way;
            this.input = input;
            this.output = output;
            this.transaction = transaction;
            id = transaction.getTxnID();
        }

        Job process() throws Exception {
            return acknowledge(0).send(0);
        }

        Job acknowledge(int value) throws Exception {
            try (Consumer<Integer> consumer = client.subscribe(input.written())) {
                assertThat(TransactionClient.ack(consumer, transaction, 1)
                                .get(0)
                                .getValue())
                        .isEqualTo(value);
            }
            return this;
        }

        Job send(int value) throws Exception {
            try (Producer<Integer> producer = client.producer(output.written())) {
                producer.newMessage(transaction).key(way.name()).value(value).send();
            }
            sent.add(value);
            return this;
        }

        Job commitById() throws Exception {
            client.end(id, true);
            return this;
        }

        @Override
        public String toString() {
            return way + " " + id + " with seed " + SEED;
        }
    }
}
