package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pulsar terminates a topic without the lock of its metadata, so it can overtake the write of the plug-in's property. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class EarlyTerminationIT {

    private static final String TOPIC = "persistent://public/default/terminated-early";
    private static final String PROPERTY = "ackRecoveryTransactions";

    @Test
    void aTerminationThatMeetsTheWriteSucceedsAfterAnUnload(BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, LostLedger::configure)) {
            Topics topics = broker.broker().getAdminClient().topics();
            broker.withStockBuffers(() -> write(broker.client()));

            assertThatThrownBy(terminateDuringTheWrite(broker)::get).hasStackTraceContaining("BadVersion");

            assertThatThrownBy(() -> topics.terminateTopic(TOPIC)).hasMessageContaining("fenced");

            broker.unload(TOPIC);
            topics.terminateTopic(TOPIC);
            broker.unload(TOPIC);
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                assertThat(broker.loaded(TOPIC).getManagedLedger().isTerminated())
                        .isTrue();
                assertThat(broker.client().deliveredBefore(consumer, 2)).containsExactly(0, 1);
            }
        }
    }

    private static void write(TransactionClient client) throws Exception {
        client.subscribe(TOPIC).close();
        Transaction aborted = client.begin();
        client.produce(TOPIC, aborted, 99, 1);
        TransactionClient.abort(aborted);
        client.produce(TOPIC, 3);
    }

    /** Gives the managed ledger the version that it has until the metadata store has answered the write. */
    private static CompletableFuture<?> terminateDuringTheWrite(RunningBroker broker) throws Exception {
        Topics topics = broker.broker().getAdminClient().topics();
        long first = broker.ledgersOf(TOPIC).get(0);
        broker.unload(TOPIC);
        CompletableFuture<Void> replay = new CompletableFuture<>();
        broker.tap()
                .gate(
                        ledger -> ledger == first ? replay : CompletableFuture.completedFuture(null),
                        ledger -> CompletableFuture.completedFuture(null));
        topics.getSubscriptions(TOPIC);
        ManagedLedger ledger = broker.loaded(TOPIC).getManagedLedger();
        Object before = version(ledger);
        assertThat(ledger.getProperties()).doesNotContainKey(PROPERTY);
        replay.complete(null);
        Pause.until(() ->
                ledger.getProperties().containsKey(PROPERTY) && !version(ledger).equals(before));
        Interception.setField(ManagedLedgerImpl.class, "ledgersStat", ledger, before);
        return topics.terminateTopicAsync(TOPIC);
    }

    private static Object version(ManagedLedger ledger) throws ReflectiveOperationException {
        return Interception.field(ManagedLedgerImpl.class, "ledgersStat", ledger);
    }
}
