package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.CursorLedgers.awaitPersisted;
import static io.ackrecovery.it.support.CursorLedgers.deliveredAfterRewind;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Trims a log that has no more open transactions, while nothing is appended to it. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class BrokerTrimmingIT {

    private static final int MESSAGES = 5 * BrokerCluster.ENTRIES_PER_LEDGER;
    private static final int FEW_MESSAGES = 3;

    @Test
    void anIdleLogIsTrimmedOnceItsMessagesAreAcknowledged(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/trimmed-idle";
        try (RunningBroker ours = run(cluster, "1s");
                Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            ours.client().produce(topic, MESSAGES);
            acknowledgeAll(ours, consumer);

            awaitTrimmed(ours, topic);
        }
    }

    @ParameterizedTest(name = "{0} messages")
    @ValueSource(ints = {FEW_MESSAGES, MESSAGES + 5})
    void aLogRestoresASubscriptionWhoseCursorLedgerCannotBeOpened(int messages, BrokerCluster cluster)
            throws Exception {
        String topic = "persistent://public/default/rewound-" + messages;
        try (RunningBroker ours = run(cluster, "100ms")) {
            ours.broker().getAdminClient().topics().createSubscription(topic, "keeps-messages", MessageId.earliest);
            commit(ours, topic, messages);
            awaitHousekeeping(ours, topic);

            assertThat(deliveredAfterRewind(ours, topic)).isEmpty();
        }
    }

    @ParameterizedTest(name = "backlog of {0}")
    @ValueSource(ints = {0, 1})
    void aShortLogRestoresASubscriptionAfterASecondCrash(int backlog, BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/crashed-twice-" + backlog;
        try (RunningBroker ours = run(cluster, "100ms")) {
            ours.broker().getAdminClient().topics().createSubscription(topic, "keeps-messages", MessageId.earliest);
            commit(ours, topic, FEW_MESSAGES);
            ours.client().produce(topic, FEW_MESSAGES, backlog);
            // Like a crash, this unload leaves the position only in the cursor ledger.
            ours.loaded(topic).getManagedLedger().getConfig().setMaxUnackedRangesToPersistInMetadataStore(-1);
            ours.unload(topic);
            ours.client().subscribe(topic).close();
            awaitHousekeeping(ours, topic);

            assertThat(deliveredAfterRewind(ours, topic)).hasSize(backlog);
        }
    }

    @Test
    void aShortLogIsTrimmedWhileAcknowledgementsWithoutATransactionContinue(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/still-moving";
        try (RunningBroker ours = run(cluster, "1s")) {
            commit(ours, topic, FEW_MESSAGES);
            ours.loaded(topic).getManagedLedger().getConfig().setLedgerRolloverTimeout(1);
            ManagedCursor log = ours.cursorOfLog(topic);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                Pause.until(() -> {
                    ours.client().produce(topic, 1);
                    consumer.acknowledge(consumer.receive(15, TimeUnit.SECONDS));
                    return log.getNumberOfEntriesInBacklog(true) == 1;
                });
            }
        }
    }

    @Test
    void aShortLogIsTrimmedOnceTheCursorLedgerHasRolledOver(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/rolled-over";
        try (RunningBroker ours = run(cluster, "100ms")) {
            commit(ours, topic, FEW_MESSAGES);
            ManagedCursor subscription = ours.subscription(topic).getCursor();
            subscription.getManagedLedger().getConfig().setLedgerRolloverTimeout(1);
            ManagedCursor log = ours.cursorOfLog(topic);
            Pause.until(() -> {
                subscription.periodicRollover();
                return log.getNumberOfEntriesInBacklog(true) == 1;
            });
            awaitPersisted(log);

            assertThat(deliveredAfterRewind(ours, topic)).isEmpty();
        }
    }

    /** The fault test attributes such redeliveries to Pulsar. */
    @Test
    @Tag("control")
    void aStockBrokerRestoresASubscriptionOnlyUntilItHasTrimmedTheLog() throws Exception {
        String topic = "persistent://public/default/rewound-by-stock";
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker stock = cluster.run(BrokerCluster.STOCK, conf -> {
                    conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
                    conf.setTransactionPendingAckLogIndexMinLag(MESSAGES / 2);
                    BrokerCluster.keepMessages(conf);
                })) {
            commit(stock, topic, FEW_MESSAGES);
            assertThat(deliveredAfterRewind(stock, topic)).isEmpty();

            String busy = topic + "-long";
            // The first commit creates the cursor ledger, and with it the position to which the cursor rewinds.
            commit(stock, busy, 1);
            commit(stock, busy, MESSAGES);
            ManagedCursor log = stock.cursorOfLog(busy);
            Position committed = log.getManagedLedger().getLastConfirmedEntry();
            Pause.until(() -> {
                // Only an append trims the log.
                commit(stock, busy, 1);
                return log.getMarkDeletedPosition().compareTo(committed) >= 0;
            });
            awaitPersisted(log);
            assertThat(deliveredAfterRewind(stock, busy)).isNotEmpty();
        }
    }

    @Test
    void anIdleLogIsTrimmedAfterARestart(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/trimmed-later";
        try (RunningBroker withoutTrimming = run(cluster, "1h")) {
            commit(withoutTrimming, topic, MESSAGES);
            assertThat(withoutTrimming.ledgersOfLog(topic)).hasSizeGreaterThan(4);
        }
        try (RunningBroker ours = run(cluster, "1s");
                Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            assertThat(ours.client().deliveredBeforeNext(consumer)).isEmpty();

            awaitTrimmed(ours, topic);
        }
    }

    @Test
    void aLoadTrimsOnlyALongLog(BrokerCluster cluster) throws Exception {
        String shortLog = "persistent://public/default/loaded-short";
        String longLog = "persistent://public/default/loaded-long";
        try (RunningBroker ours = run(cluster, "1h")) {
            ServiceConfiguration conf = ours.broker().getConfiguration();
            conf.setTransactionPendingAckBatchedWriteEnabled(true);
            for (String topic : List.of(shortLog, longLog)) {
                conf.setTransactionPendingAckLogIndexMinLag(2 * MESSAGES);
                commit(ours, topic, topic.equals(shortLog) ? FEW_MESSAGES : MESSAGES);
                conf.setTransactionPendingAckLogIndexMinLag(MESSAGES);
                // With a backlog, the log is opened even if idle ones stay closed.
                ours.client().produce(topic, 1);
                ours.unload(topic);
                ours.client().subscribe(topic).close();
            }

            Pause.until(() -> ours.cursorOfLog(longLog).getNumberOfEntriesInBacklog(true) == 1);
            assertThat(ours.cursorOfLog(shortLog).getNumberOfEntriesInBacklog(true))
                    .isGreaterThan(1);
        }
    }

    /** A stock broker never trims the last entry. Its replay waits forever if no entry follows the mark-delete position. */
    @Test
    void aStockBrokerCanReplayATrimmedLog(@ForStock BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/trimmed-for-stock";
        try (RunningBroker ours = run(cluster, "1s")) {
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, MESSAGES);
                acknowledgeAll(ours, consumer);
                awaitTrimmed(ours, topic);
            }
        }
        try (RunningBroker stock = cluster.run(BrokerCluster.STOCK);
                Consumer<Integer> consumer = stock.client().subscribe(topic)) {
            assertThat(stock.client().deliveredBeforeNext(consumer)).isEmpty();
        }
    }

    /** Otherwise, a broker that starts would create a ledger for each of its subscriptions. */
    @Test
    void anIdleLogIsNotOpenedUntilATransactionNeedsIt(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/idle";
        String log = SubscriptionLogs.name(topic);
        try (RunningBroker ours = run(cluster, "1s")) {
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, MESSAGES);
                acknowledgeAll(ours, consumer);
                ManagedCursor cursor = ours.cursorOfLog(topic);
                Awaitility.await().atMost(Pause.TIMEOUT).until(() -> {
                    CursorLedgers.rollOver(ours, topic);
                    return cursor.getNumberOfEntriesInBacklog(true) == 1;
                });
                awaitPersisted(ours.subscription(topic).getCursor());
                awaitPersisted(cursor);
            }
            ours.unload(topic);
            long created = ours.tap().createdForEntries(log);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, MESSAGES);
                assertThat(consumer.receive(15, TimeUnit.SECONDS)).isNotNull();
                assertThat(ours.tap().createdForEntries(log)).isEqualTo(created);
                consumer.redeliverUnacknowledgedMessages();

                acknowledgeAll(ours, consumer);

                assertThat(ours.tap().createdForEntries(log)).isGreaterThan(created);
            }
            ours.unload(topic);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                assertThat(ours.client().deliveredBeforeNext(consumer)).isEmpty();
            }
        }
    }

    /** All of its acknowledgements are in the subscription, which is stored when it is closed. */
    @Test
    void aLogIsNotOpenedIfItsSubscriptionHasAcknowledgedAllMessages(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/caught-up";
        String log = SubscriptionLogs.name(topic);
        int messages = BrokerCluster.ENTRIES_PER_LEDGER - 2;
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            BrokerCluster.keepIdleLogsClosed(conf);
        })) {
            commit(ours, topic, messages);
            long created = ours.tap().createdForEntries(log);
            ours.unload(topic);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, messages, 1);
                assertThat(consumer.receive(15, TimeUnit.SECONDS).getValue()).isEqualTo(messages);
                assertThat(ours.tap().createdForEntries(log)).isEqualTo(created);

                // The entries are gone, so they cannot acknowledge the messages again.
                consumer.seek(MessageId.earliest);
                consumer.acknowledgeAsync(
                                consumer.receive(15, TimeUnit.SECONDS).getMessageId(),
                                ours.client().begin())
                        .get(15, TimeUnit.SECONDS);
            }
            ours.unload(topic);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                assertThat(TransactionClient.receive(consumer, messages))
                        .extracting(Message::getValue)
                        .containsExactlyElementsOf(
                                IntStream.rangeClosed(1, messages).boxed().toList());
            }
        }
    }

    private static RunningBroker run(BrokerCluster cluster, String housekeepingInterval) throws Exception {
        return cluster.run(BrokerCluster.OURS, conf -> {
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", housekeepingInterval);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
            BrokerCluster.keepIdleLogsClosed(conf);
            // Pulsar does not trim a log with fewer entries.
            conf.setTransactionPendingAckLogIndexMinLag(MESSAGES);
        });
    }

    /** Writes one log entry per message, and one for the commit. */
    private static void acknowledgeAll(RunningBroker broker, Consumer<Integer> consumer) throws Exception {
        acknowledge(broker, consumer, MESSAGES);
    }

    private static void acknowledge(RunningBroker broker, Consumer<Integer> consumer, int messages) throws Exception {
        Transaction transaction = broker.client().begin();
        TransactionClient.ack(consumer, transaction, messages);
        transaction.commit().get(15, TimeUnit.SECONDS);
    }

    private static void commit(RunningBroker broker, String topic, int messages) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, messages);
            acknowledge(broker, consumer, messages);
            awaitPersisted(broker.subscription(topic).getCursor());
        }
    }

    /** Waits until a long log that is written after this topic's has been trimmed. */
    private static void awaitHousekeeping(RunningBroker broker, String topic) throws Exception {
        commit(broker, topic + "-long", MESSAGES);
        awaitTrimmed(broker, topic + "-long");
    }

    private static void awaitTrimmed(RunningBroker broker, String topic) {
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            CursorLedgers.rollOver(broker, topic);
            assertThat(broker.ledgersOfLog(topic)).hasSizeLessThanOrEqualTo(2);
        });
    }
}
