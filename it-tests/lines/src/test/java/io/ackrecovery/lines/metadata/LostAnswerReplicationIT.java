package io.ackrecovery.lines.metadata;

import static io.ackrecovery.lines.metadata.MetadataWrite.APPROVED_GAPS;
import static io.ackrecovery.lines.metadata.MetadataWrite.HAD_TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.Standby;
import io.ackrecovery.lines.metadata.LostAnswers.Loses;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The answer to a write of a topic's property is lost, which fences the topic. It has no client, and must go on replicating. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class LostAnswerReplicationIT {
    private static final int BACKLOG = 25;

    @RegisterExtension
    static final LostAnswers ANSWERS = new LostAnswers();

    private static BrokerCluster cluster;
    private static RunningBroker primary;
    private static Standby standby;

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        primary = cluster.run(BrokerCluster.OURS, conf -> {
            ANSWERS.configure(conf);
            LostLedger.configure(conf);
            BrokerCluster.serveApi(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
        });
        standby = Standby.thatOnlyReceives(primary);
    }

    @AfterAll
    static void stop() throws Exception {
        primary.close();
        standby.close();
        ANSWERS.close();
        cluster.close();
    }

    @Test
    @Loses(HAD_TRANSACTIONS)
    void atTheFirstLoadWithThePlugIn() throws Exception {
        String topic = "persistent://" + Standby.NAMESPACE + "/adopted";
        primary.withStockBuffers(() -> {
            standby.createTopic("adopted");
            primary.loaded(topic)
                    .getPersistentReplicator(Standby.NAME)
                    .terminate()
                    .get();
            Transaction transaction = primary.client().begin();
            primary.client().produce(topic, transaction, 0, BACKLOG + 1);
            TransactionClient.commit(transaction);
        });
        primary.unload(topic);

        ANSWERS.lose(HAD_TRANSACTIONS, "/adopted");
        PersistentTopic first = SnapshotNamespace.load(primary, topic);

        awaitReload(first);
        try (Consumer<Integer> there = standby.subscribe(topic)) {
            assertThat(primary.client().deliveredBefore(there, BACKLOG))
                    .containsAll(IntStream.range(0, BACKLOG).boxed().toList());
        }
    }

    @Test
    @Loses(APPROVED_GAPS)
    void atASkip() throws Exception {
        String topic = standby.createTopic("skipped");
        Transaction open = primary.client().begin();
        primary.client().produce(topic, open, 0, 1);
        primary.client().produce(topic, 1, BACKLOG);
        List<Long> ledgers = primary.ledgersOf(topic);
        primary.unload(topic);
        primary.broker().getBookKeeperClient().deleteLedger(ledgers.get(1));
        PersistentTopic first = SnapshotNamespace.load(primary, topic);
        RecoveryResource recovery =
                new RecoveryResource(primary, first.getManagedLedger().getName() + "__transaction_buffer");

        ANSWERS.lose(APPROVED_GAPS, "/skipped");
        recovery.skipAll();

        awaitReload(first);
    }

    private static void awaitReload(PersistentTopic fenced) {
        Pause.until(
                () -> ((ManagedLedgerImpl) fenced.getManagedLedger()).getState().isFenced());
        Pause.until(() -> primary.broker()
                .getBrokerService()
                .getTopicReference(fenced.getName())
                .filter(loaded -> !loaded.equals(fenced))
                .map(loaded -> ((PersistentTopic) loaded)
                        .getPersistentReplicator(Standby.NAME)
                        .isConnected())
                .orElse(false));
    }
}
