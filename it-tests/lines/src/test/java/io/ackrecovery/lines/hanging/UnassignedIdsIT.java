package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.transaction.TransactionImpl;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Workers fail over to this Pulsar cluster within a run of transactions, and each acknowledges an input and sends a
 * result. An operator pastes printed commands, and the application goes on through a restart. Takes the seed of {@link
 * PrintedCommandsIT}.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class UnassignedIdsIT {

    private static final long SEED = Long.getLong("ackrecovery.it.ending.seed", 1);
    private static final String IN = "persistent://public/default/in";
    private static final String OUT = "persistent://public/default/out";
    private static final int WORKERS = 4;
    private static final int INPUTS = 4 * WORKERS;

    /** Added to the results of the transactions that no client commits. */
    private static final int UNCOMMITTED = 1_000;

    @TempDir
    Path folder;

    private final Random random = new Random(SEED);
    private BrokerCluster cluster;
    private RunningBroker broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, UnassignedIdsIT::configure);
    }

    private static void configure(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    /** @param ended "lowest" ends only that id, "any" a seeded choice in a seeded order */
    @ParameterizedTest
    @CsvSource({"1000000, lowest, false", "1000000, any, true", "6, any, false"})
    void everyInputHasOneResult(long numbersAhead, String ended, boolean restartsAsStock) throws Exception {
        List<TxnID> run = failOver(numbersAhead);
        if (ended.equals("any")) {
            Collections.shuffle(run, random);
        }

        int first = ended.equals("any") ? 1 + random.nextInt(WORKERS) : 1;
        List<String> pasted = printedAborts(run);
        for (String command : pasted.subList(0, first)) {
            shell().paste(command);
        }
        // The first restart follows the jump directly, so that no client's record has stored the counter.
        restart(restartsAsStock);
        List<Integer> processed = process(WORKERS);
        restart(false);
        // The plug-in keeps the other ids open, because their own Pulsar cluster may have committed them.
        for (String command : pasted.subList(first, WORKERS)) {
            shell().paste(command);
        }
        processed.addAll(process(INPUTS - WORKERS));

        assertOneResultEach(processed);
        assertThat(pasted).noneMatch(command -> command.contains("--search"));
    }

    /** A low-water mark passes the other ids while the operator is still pasting their commands. */
    @Test
    void theApplicationMayGoOnBetweenTheCommands() throws Exception {
        List<TxnID> run = failOver(6);
        Collections.shuffle(run, random);
        List<Integer> processed = new ArrayList<>();

        for (String command : printedAborts(run)) {
            shell().paste(command);
            processed.addAll(process(2));
        }
        restart(false);
        processed.addAll(process(INPUTS - processed.size()));

        assertOneResultEach(processed);
    }

    @Test
    void aCounterThatRelease100HasMovedJumpsOn() throws Exception {
        List<TxnID> run = failOver(1_000_000);
        TxnID lowest = run.get(0);
        store().getManagedLedger()
                .getManagedLedgerInterceptor()
                .onManagedLedgerPropertiesInitialize(Map.of(
                        MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID, String.valueOf(lowest.getLeastSigBits())));
        TransactionClient.abort(broker.client().begin());
        broker.broker()
                .getLocalMetadataStore()
                .put(
                        "/ack-recovery/decisions/0-" + lowest.getLeastSigBits(),
                        "ABORT".getBytes(StandardCharsets.UTF_8),
                        Optional.empty())
                .get();
        restart(false);
        HangingResource api = new HangingResource(broker);

        assertThat(api.send(run.get(WORKERS - 1), "abort", IN, OUT)).startsWith("200");
        assertThat(api.send(lowest, "commit", IN, OUT))
                .startsWith("409")
                .contains("an operator has decided to abort it");
        for (TxnID id : run.subList(0, WORKERS - 1)) {
            assertThat(api.send(id, "abort", IN, OUT)).startsWith("200");
        }
        assertOneResultEach(process(INPUTS));
    }

    /** Deleting the log is how operators of stock brokers revive a coordinator. Its counter then starts over. */
    @Test
    void anIdFromADeletedLogIsSearchedBeforeAnAbort() throws Exception {
        broker.client().subscribe(OUT).close();
        broker.client().subscribe(IN).close();
        broker.client().produce(IN, INPUTS);
        List<Integer> processed = process(WORKERS);
        Transaction partly = broker.client().begin();
        TxnID id = partly.getTxnID();
        try (Consumer<Integer> consumer = broker.client().subscribe(IN)) {
            Message<Integer> input = TransactionClient.receive(consumer, 1).get(0);
            TransactionClient.ack(consumer, partly, List.of(input));
            broker.client().produce(OUT, partly, input.getValue(), 1);
            processed.add(input.getValue());
        }
        broker.subscription(IN)
                .endTxn(0, id.getLeastSigBits(), TxnAction.COMMIT_VALUE, -1)
                .get();
        Coordinators.of(broker.broker()).managedLedger(0).delete();
        restart(false);
        broker.client().subscribe(OUT).close();

        JsonNode commands = new HangingResource(broker).awaitHanging(id).get("commands");
        String abort = commands.get(1).asText();

        assertThat(shell().pasteRefused(abort)).contains("Stop transactional clients", "recorded its commit");
        assertThat(abort).doesNotContain("--search");
        assertThat(shell().paste("pulsar-admin ack-recovery diagnose " + OUT).replaceAll("\\s+", " "))
                .containsSubsequence("Stop transactional clients", "end-transaction --transaction")
                .doesNotContain("keep running");

        shell().paste(commands.get(0).asText());
        restart(false);
        processed.addAll(process(INPUTS - processed.size()));

        assertOneResultEach(processed);
    }

    /** Loaded topics keep the low-water mark of the jump, and would abort each transaction with a lower number. */
    @Test
    void aSkipOfTheLedgerWithTheJumpDoesNotUndoIt() throws Exception {
        TransactionClient.abort(broker.client().begin());
        // Pulsar's default. A rollover would store the counter.
        store().getManagedLedger().getConfig().setMaxEntriesPerLedger(50_000);
        for (TxnID foreign : failOver(1_000_000)) {
            assertThat(new HangingResource(broker).send(foreign, "abort")).startsWith("200");
        }
        List<Integer> processed = process(WORKERS);
        long assigned = store().getCoordinatorStats().leastSigBits;
        Coordinators coordinators = Coordinators.of(broker.broker());
        long last = Collections.max(coordinators.ledgers(0));
        coordinators.unload(0);
        broker.broker().getBookKeeperClient().deleteLedger(last);
        coordinators.connect(0);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
        recovery.await("stopped");

        recovery.skip();
        coordinators.loadEventually(0);

        assertThat(store().getCoordinatorStats().leastSigBits).isGreaterThan(assigned);
        processed.addAll(process(INPUTS - WORKERS));
        assertOneResultEach(processed);
    }

    @Test
    void anIdInDoubtIsNotAbortedWithoutAJump() throws Exception {
        TxnID foreign = failOver(6).get(0);
        broker.unload(OUT);
        broker.client().produce(OUT, 1);
        long lost = broker.loaded(OUT).getLastPosition().getLedgerId();
        broker.unload(OUT);
        broker.client().produce(OUT, 1);
        broker.unload(OUT);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        shell().paste("pulsar-admin ack-recovery skip --topic " + OUT + " --kind transaction_buffer --yes");
        broker.client().subscribe(OUT).close();

        assertThat(shell().paste("pulsar-admin ack-recovery end-transaction --abort --transaction '" + foreign + "'"))
                .contains("counter jumps far beyond this id", "Nothing was ended");
        assertThat(shell().paste(new HangingResource(broker)
                        .awaitHanging(foreign)
                        .at("/commands/1")
                        .asText()))
                .contains("is aborted");

        assertThat(broker.client().begin().getTxnID().getLeastSigBits())
                .isGreaterThan(foreign.getLeastSigBits() + WORKERS);
    }

    /** No counter reaches these ids, so none has to pass them. */
    @Test
    void anIdOutOfReachEndsWithoutAJump() throws Exception {
        TransactionClient client = broker.client();
        client.subscribe(OUT).close();
        List<TxnID> ids = List.of(new TxnID(0, Long.MAX_VALUE), new TxnID(Long.MAX_VALUE, 0));
        for (TxnID id : ids) {
            Transaction transaction = client.begin();
            ((TransactionImpl) transaction).registerProducedTopic(OUT).get();
            long ahead = id.getLeastSigBits() - transaction.getTxnID().getLeastSigBits();
            new HangingCases(broker).failOver(transaction, id.getMostSigBits(), ahead);
            client.produce(OUT, transaction, UNCOMMITTED, 1);
        }

        for (String command : printedAborts(ids)) {
            assertThat(shell().paste(command)).contains("is aborted");
        }
        restart(false);

        assertThat(broker.client().begin().getTxnID().getLeastSigBits()).isEqualTo(ids.size());
        assertThat(delivered(OUT)).isEmpty();
    }

    private void assertOneResultEach(List<Integer> processed) throws Exception {
        assertThat(delivered(OUT)).as("results with seed %d", SEED).isEqualTo(processed);
        assertThat(Stream.concat(processed.stream(), delivered(IN).stream()))
                .as("inputs with seed %d", SEED)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, INPUTS).boxed().toList());
    }

    private MLTransactionMetadataStore store() {
        return (MLTransactionMetadataStore)
                broker.broker().getTransactionMetadataStoreService().getStores().get(TransactionCoordinatorID.get(0));
    }

    private OperatorShell shell() throws Exception {
        return new OperatorShell(
                Files.createTempDirectory(folder, "shell"), broker.broker().getWebServiceAddress());
    }

    /** The guard for skipped topics lets the last record of a transaction wait for them. */
    @Test
    void aRecordThatHasWaitedDoesNotUndoAJump() throws Exception {
        TxnID last = failOver(1_000_000).get(WORKERS - 1);
        assertThat(new HangingResource(broker).send(last, "abort")).startsWith("200");

        MLTransactionLogImpl log =
                (MLTransactionLogImpl) Interception.field(MLTransactionMetadataStore.class, "transactionLog", store());

        log.append(new TransactionMetadataEntry()
                        .setTxnidMostBits(0)
                        .setTxnidLeastBits(0)
                        .setMetadataOp(TransactionMetadataOp.ADD_PARTITION)
                        .setMaxLocalTxnId(0))
                .get();
        restart(true);

        assertThat(broker.client().begin().getTxnID().getLeastSigBits()).isGreaterThan(last.getLeastSigBits());
    }

    /** Returns the ids of the run, the lowest first. */
    private List<TxnID> failOver(long numbersAhead) throws Exception {
        TransactionClient client = broker.client();
        client.subscribe(OUT).close();
        List<Transaction> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            workers.add(client.begin());
        }
        List<TxnID> run = new ArrayList<>();
        try (Consumer<Integer> consumer = client.subscribe(IN)) {
            client.produce(IN, INPUTS);
            // A worker has registered its topics with the coordinator of the other Pulsar cluster.
            List<Message<Integer>> inputs = TransactionClient.receive(consumer, WORKERS);
            for (int i = 0; i < WORKERS; i++) {
                Transaction worker = workers.get(i);
                TransactionImpl registered = (TransactionImpl) worker;
                registered.registerProducedTopic(OUT).get();
                registered
                        .registerAckedTopic(IN, TransactionClient.SUBSCRIPTION)
                        .get();
                run.add(new HangingCases(broker).failOver(worker, 0, WORKERS + numbersAhead));
            }
            for (int i = 0; i < WORKERS; i++) {
                TransactionClient.ack(consumer, workers.get(i), List.of(inputs.get(i)));
                client.produce(OUT, workers.get(i), UNCOMMITTED + inputs.get(i).getValue(), 1);
            }
        }
        return run;
    }

    /** The broker and {@code audit} must agree on them. */
    private List<String> printedAborts(List<TxnID> ids) throws Exception {
        List<String> commands = new ArrayList<>();
        List<String> audited = new ArrayList<>();
        new AuditedHanging(cluster, folder)
                .run(Set.of(0), "audit")
                .findValues("commands")
                .forEach(each -> each.forEach(command -> audited.add(command.asText())));
        for (TxnID id : ids) {
            commands.add(new HangingResource(broker)
                    .awaitHanging(id)
                    .at("/commands/1")
                    .asText());
        }
        assertThat(audited).containsAll(commands);

        return commands;
    }

    private void restart(boolean asStock) throws Exception {
        broker.close();
        broker = asStock
                ? cluster.run(BrokerCluster.STOCK, conf -> conf.setBrokerDeleteInactiveTopicsEnabled(false))
                : cluster.run(BrokerCluster.OURS, UnassignedIdsIT::configure);
    }

    /** Copies inputs to results, one in each transaction. Returns the inputs. */
    private List<Integer> process(int count) throws Exception {
        TransactionClient client = broker.client();
        List<Integer> processed = new ArrayList<>();
        try (Consumer<Integer> consumer = client.subscribe(IN)) {
            // Stops early if inputs are lost or still held, which the caller's assertions show.
            for (Message<Integer> input;
                    processed.size() < count && (input = consumer.receive(15, TimeUnit.SECONDS)) != null; ) {
                Transaction transaction = client.begin();
                TransactionClient.ack(consumer, transaction, List.of(input));
                client.produce(OUT, transaction, input.getValue(), 1);
                TransactionClient.commit(transaction);
                processed.add(input.getValue());
            }
        }
        return processed;
    }

    private List<Integer> delivered(String topic) throws Exception {
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
