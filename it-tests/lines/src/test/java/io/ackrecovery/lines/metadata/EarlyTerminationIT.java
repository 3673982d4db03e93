package io.ackrecovery.lines.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.ZooKeeperRelay;
import io.ackrecovery.lines.fixtures.Release;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pulsar 4.0.8 and 4.2.4 terminate a topic without the lock of its metadata, so they can overtake the write of the plug-in's property. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class EarlyTerminationIT {

    private static final String TOPIC = "persistent://public/default/terminated-early";
    private static final boolean WAITS_FOR_THE_WRITE = Release.terminatesAfterOtherWrites();

    @Test
    void aTerminationThatMeetsTheWriteCanBeRepeated(BrokerCluster cluster) throws Exception {
        try (ZooKeeperRelay zooKeeper = new ZooKeeperRelay();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, zooKeeper::configure)) {
            Topics topics = broker.broker().getAdminClient().topics();
            broker.client().subscribe(TOPIC).close();
            broker.client().produce(TOPIC, 3);

            CompletableFuture<?> termination = terminateDuringTheWrite(broker, zooKeeper);

            if (WAITS_FOR_THE_WRITE) {
                assertThat(termination).succeedsWithin(Pause.TIMEOUT);
            } else {
                assertThatThrownBy(termination::get).hasStackTraceContaining("BadVersion");
                Awaitility.await()
                        .atMost(Pause.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> topics.terminateTopic(TOPIC) != null);
            }
            broker.unload(TOPIC);
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                assertThat(broker.loaded(TOPIC).getManagedLedger().isTerminated())
                        .isTrue();
                assertThat(broker.client().deliveredBefore(consumer, 2)).containsExactly(0, 1);
            }
        }
    }

    /** Holds up the thread on which the managed ledger gets its answers, until the termination gets no further. */
    private static CompletableFuture<?> terminateDuringTheWrite(RunningBroker broker, ZooKeeperRelay zooKeeper)
            throws Exception {
        ManagedLedgerImpl log = (ManagedLedgerImpl) broker.loaded(TOPIC).getManagedLedger();
        // The send waits for the recovery, which can need that thread.
        broker.loaded(TOPIC).getTransactionBuffer().checkIfTBRecoverCompletely().get();
        Transaction transaction = broker.client().begin();
        CompletableFuture<Void> answers = new CompletableFuture<>();
        try (Producer<Integer> producer = broker.client().producer(TOPIC)) {
            log.getScheduledExecutor().chooseThread(log.getName()).execute(answers::join);
            producer.newMessage(transaction).value(3).sendAsync();
            Pause.until(() -> writesOfTheProperty(zooKeeper, log) == 1);
            CompletableFuture<?> termination =
                    broker.broker().getAdminClient().topics().terminateTopicAsync(TOPIC);
            Pause.until(() -> WAITS_FOR_THE_WRITE ? log.isTerminated() : writesOfTheProperty(zooKeeper, log) == 2);
            answers.complete(null);
            return termination;
        } finally {
            answers.complete(null);
        }
    }

    private static long writesOfTheProperty(ZooKeeperRelay zooKeeper, ManagedLedgerImpl log) {
        return zooKeeper.writes().stream()
                .filter(MetadataWrite.HAD_TRANSACTIONS.and(write -> write.path().endsWith(log.getName())))
                .count();
    }
}
