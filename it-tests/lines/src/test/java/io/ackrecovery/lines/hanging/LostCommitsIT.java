package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClientException.TransactionConflictException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A coordinator loses the records of transfers whose commit has reached only the debit, while clients keep running. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class LostCommitsIT {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final String DEBITS = NEAR + "debits";
    private static final String CREDITS = FAR + "credits";
    private static final String INPUTS = FAR + "inputs";

    enum Loss {
        LAST_LEDGER,
        MIDDLE_LEDGER,
        COLLECTED_LAST_LEDGER
    }

    @TempDir
    Path folder;

    private TwoBrokers brokers;
    private TransactionClient client;

    @AfterEach
    void stop() throws Exception {
        brokers.stop();
    }

    @ParameterizedTest
    @CsvSource({"LAST_LEDGER, false", "MIDDLE_LEDGER, true", "COLLECTED_LAST_LEDGER, false"})
    void laterTransactionsAbortNoCredit(Loss loss, boolean replayOnly) throws Exception {
        start(Map.of("ackRecoveryBrokerReplayOnly", String.valueOf(replayOnly)));
        client.subscribe(INPUTS).close();
        client.produce(INPUTS, 1, 2);
        List<TxnID> transfers = new ArrayList<>();
        try (Consumer<Integer> inputs = client.subscribe(INPUTS)) {
            for (int value : List.of(1, 2)) {
                Transaction transfer = transfer(value, HOUR);
                TransactionClient.ack(inputs, transfer, 1);
                transfers.add(commitOnlyTheDebit(transfer));
            }
        }
        loseAndSkip(loss);

        try (LogLines lines = LogLines.withBroker()) {
            process(11, 12);
            assertThat(lines.at(Level.ERROR)).noneMatch(line -> line.contains("abort"));
        }
        brokers.endLedgerOfCoordinator();
        brokers.near().unload(CREDITS);
        brokers.near().unload(INPUTS);
        process(13, 14);

        assertThat(List.of(openMessages(CREDITS), openAcks(INPUTS))).containsOnly(2L);
        Map<String, List<String>> commands = brokers.findHanging();
        assertThat(commands)
                .containsOnlyKeys(transfers.stream().map(TxnID::toString).toList());
        // The younger one first, so that each end meets the other transaction.
        for (TxnID transfer : List.of(transfers.get(1), transfers.get(0))) {
            assertThat(brokers.shell().paste(commands.get(transfer.toString()).get(0)))
                    .contains("is committed", "Transactional clients can then keep running")
                    .doesNotContain("Stop transactional clients");
        }
        assertThat(brokers.delivered(DEBITS)).containsExactly(1, 2);
        assertThat(brokers.delivered(CREDITS)).containsExactly(1, 2, 11, 12, 13, 14);
        assertThat(brokers.delivered(INPUTS)).isEmpty();
    }

    @Test
    void theTimeoutDoesNotAbortACommitInALedgerThatTheBookiesHaveCollected() throws Exception {
        start(Map.of());
        TransactionClient.abort(transfer(0, HOUR));
        Transaction transfer = transfer(1, Duration.ofSeconds(8));
        brokers.endLedgerOfCoordinator();
        TxnID id = commitOnlyTheDebit(transfer);
        loseAndSkip(Loss.COLLECTED_LAST_LEDGER);
        brokers.endLedgerOfCoordinator();

        TxnID timesOutLater = brokers.coordinators().begin(0, 8_000);
        Pause.until(() -> !brokers.coordinators().unfinished(0).contains(timesOutLater.getLeastSigBits()));

        assertThat(brokers.coordinators().unfinished(0)).containsExactly(id.getLeastSigBits());
        brokers.shell().paste(brokers.findHanging().get(id.toString()).get(0));
        assertThat(List.of(brokers.delivered(DEBITS), brokers.delivered(CREDITS)))
                .containsOnly(List.of(1));
    }

    @Test
    void aConflictDoesNotReleaseACumulativeAcknowledgement() throws Exception {
        start(Map.of("ackRecoveryBrokerConflictCheckInterval", "100ms"));
        client.subscribe(INPUTS).close();
        client.produce(INPUTS, 1, 2);
        try (Consumer<Integer> inputs = client.subscribe(INPUTS, SubscriptionType.Exclusive)) {
            List<Message<Integer>> messages = TransactionClient.receive(inputs, 2);
            Transaction transfer = transfer(1, HOUR);
            inputs.acknowledgeCumulativeAsync(messages.get(0).getMessageId(), transfer)
                    .get();
            TxnID id = commitOnlyTheDebit(transfer);
            loseAndSkip(Loss.LAST_LEDGER);

            // Long enough for several checks of the guard.
            for (long end = System.nanoTime() + Duration.ofSeconds(3).toNanos(); System.nanoTime() < end; ) {
                Transaction next = client.begin();
                assertThatThrownBy(() -> inputs.acknowledgeCumulativeAsync(
                                        messages.get(1).getMessageId(), next)
                                .get())
                        .hasCauseInstanceOf(TransactionConflictException.class);
                TransactionClient.abort(next);
            }
            brokers.shell().paste(brokers.findHanging().get(id.toString()).get(0));
        }
        assertThat(brokers.delivered(INPUTS)).containsExactly(2);
        assertThat(brokers.delivered(CREDITS)).containsExactly(1);
    }

    /** The gap stays in the log as long as a transaction is in doubt, so each load meets it again. */
    @Test
    void leftoversOfLaterTransactionsAreCleanedUp() throws Exception {
        start(Map.of());
        brokers.coordinators().loadEventually(0);
        TxnID inDoubt = brokers.coordinators().begin(0);
        brokers.endLedgerOfCoordinator();
        brokers.coordinators().begin(0);
        loseAndSkip(Loss.MIDDLE_LEDGER);
        HangingCases cases = new HangingCases(brokers.near());
        cases.acknowledgeAfterCommit(INPUTS);
        cases.sendAfterCommit(CREDITS);
        brokers.endLedgerOfCoordinator();
        brokers.shell()
                .paste("pulsar-admin ack-recovery end-transaction --abort --search --yes --transaction '" + inDoubt
                        + "'");

        process(11);

        Pause.until(() -> openMessages(CREDITS) + openAcks(INPUTS) == 0);
    }

    /** As after a lost answer to Pulsar's update of the ledger list. */
    @Test
    void anUnusedLastLedgerLeavesNothingInDoubt() throws Exception {
        start(Map.of());
        TransactionClient.abort(transfer(0, HOUR));
        transfer(1, Duration.ofSeconds(8));
        brokers.endLedgerOfCoordinator();
        delete(lastLedger(), false);

        brokers.coordinators().loadEventually(0);

        assertThat(new RecoveryResource(brokers.near(), Coordinators.log(0))
                        .awaitRecovered()
                        .path("inDoubt"))
                .isEmpty();
        Pause.until(() -> openMessages(CREDITS) == 0);
    }

    private void start(Map<String, String> settings) throws Exception {
        brokers = TwoBrokers.start(folder, settings);
        client = brokers.near().client();
        client.subscribe(DEBITS).close();
        client.subscribe(CREDITS).close();
    }

    private Transaction transfer(int value, Duration timeout) throws Exception {
        Transaction transfer = client.begin(timeout);
        client.produce(DEBITS, transfer, value, 1);
        client.produce(CREDITS, transfer, value, 1);
        return transfer;
    }

    /** As a broker that crashes between the two markers. */
    private TxnID commitOnlyTheDebit(Transaction transfer) throws Exception {
        brokers.coordinators().update(transfer.getTxnID(), TxnStatus.OPEN, TxnStatus.COMMITTING);
        brokers.endIn(DEBITS, transfer.getTxnID(), TxnAction.COMMIT);
        return transfer.getTxnID();
    }

    private long lastLedger() {
        List<Long> ledgers = brokers.coordinators().ledgers(0);
        return ledgers.get(ledgers.size() - 1);
    }

    private void loseAndSkip(Loss loss) throws Exception {
        long ledger = lastLedger();
        if (loss == Loss.MIDDLE_LEDGER) {
            // Without a load, which would finish the commits.
            brokers.coordinators().rollOver(0);
            brokers.coordinators().commit(brokers.coordinators().begin(0));
        }
        delete(ledger, loss == Loss.COLLECTED_LAST_LEDGER);
        new AuditedHanging(brokers.cluster(), folder).run(Set.of(2), "audit");
        assertThat(brokers.coordinators().connect(0)).failsWithin(Pause.TIMEOUT);
        RecoveryResource recovery = new RecoveryResource(brokers.near(), Coordinators.log(0));
        recovery.await("stopped");
        recovery.skip();
        brokers.coordinators().loadEventually(0);
    }

    private void delete(long ledger, boolean collect) throws Exception {
        BookKeeper bookKeeper = brokers.near().broker().getBookKeeperClient();
        brokers.coordinators().unload(0);
        Pause.until(() -> bookKeeper.getLedgerMetadata(ledger).get().isClosed());
        bookKeeper.deleteLedger(ledger);
        if (collect) {
            brokers.cluster().collectGarbage();
        }
    }

    /** Each value is the input and the result of a transaction that commits. */
    private void process(int... values) throws Exception {
        try (Consumer<Integer> inputs = client.subscribe(INPUTS)) {
            for (int value : values) {
                client.produce(INPUTS, value, 1);
                Transaction transaction = client.begin();
                assertThat(TransactionClient.ack(inputs, transaction, 1).get(0).getValue())
                        .isEqualTo(value);
                client.produce(CREDITS, transaction, value, 1);
                TransactionClient.commit(transaction);
            }
        }
    }

    private long openMessages(String topic) throws Exception {
        return far().loaded(topic).getTransactionBuffer().getOngoingTxnCount();
    }

    private long openAcks(String topic) {
        return far().subscription(topic).getTransactionPendingAckStats(false).ongoingTxnSize;
    }

    private RunningBroker far() {
        return brokers.far();
    }
}
