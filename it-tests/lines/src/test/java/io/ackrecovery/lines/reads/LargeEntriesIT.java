package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of log has tiny entries between large ones, which fit only into the overdraft. One bookie is down. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("version")
class LargeEntriesIT {

    private static final int LOGS = 4;
    private static final int ENTRIES = 300;
    private static final Map<Integer, Integer> LARGE =
            Map.of(1, 100_000, 150, 4_800_000, 151, 4_800_000, 299, 2_000_000);

    /** Beyond those that clients use. */
    private static final int COORDINATOR = 20;

    @ParameterizedTest(name = "ensemble of {0}")
    @ValueSource(ints = {2, 3})
    void noEntryIsLostOrAppliedTwice(int ensemble) throws Exception {
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar())) {
            RunningBroker broker = cluster.addBroker(BrokerCluster.OURS, conf -> {
                conf.setManagedLedgerDefaultEnsembleSize(ensemble);
                conf.getProperties().put("ackRecoveryLogReplayBytes", "2MiB");
            });
            List<Callable<Object>> checks = new ArrayList<>();
            for (int log = 0; log < LOGS; log++) {
                checks.add(subscription(broker, "acks-" + log));
                checks.add(topic(broker, "persistent://public/default/messages-" + log));
            }
            checks.add(coordinator(broker));
            cluster.inject(ProductionCluster.Fault.STOP, List.of(0));

            Parallel.call(checks.size(), checks);
        }
    }

    /** A transaction acknowledges each message but the last, with one entry each. */
    private static Callable<Object> subscription(RunningBroker broker, String name) throws Exception {
        DirectSubscription direct = new DirectSubscription(broker, name, ENTRIES + 1, 1);
        TxnID transaction = direct.acknowledgeEach(0, 1);
        SubscriptionLogs.addAll(
                broker.cursorOfLog(direct.topic()).getManagedLedger(),
                IntStream.range(1, ENTRIES).mapToObj(message -> {
                    PendingAckMetadataEntry record = new PendingAckMetadataEntry()
                            .setPendingAckOp(PendingAckOp.ACK)
                            .setAckType(CommandAck.AckType.Individual)
                            .setTxnidMostBits(transaction.getMostSigBits())
                            .setTxnidLeastBits(transaction.getLeastSigBits());
                    record.addPendingAckMetadata()
                            .setLedgerId(direct.entry(message).getLedgerId())
                            .setEntryId(direct.entry(message).getEntryId())
                            .setBatchSize(0);
                    return padded(record.toByteArray(), message);
                }));
        return () -> {
            direct.reload();
            direct.commit(transaction);
            assertThat(direct.subscription().getCursor().getNumberOfEntriesInBacklog(true))
                    .as("messages that the commit has not acknowledged")
                    .isOne();
            return assertThat(direct.delivered()).containsExactly(ENTRIES);
        };
    }

    /** Each large message is the only one of its transaction, which is aborted after the replay. */
    private static Callable<Object> topic(RunningBroker broker, String topic) throws Exception {
        TransactionClient client = broker.client();
        client.subscribe(topic).close();
        List<Transaction> open = new ArrayList<>();
        try (Producer<Integer> producer = client.producer(topic)) {
            for (int message = 0; message < ENTRIES; message++) {
                if (LARGE.containsKey(message)) {
                    Transaction transaction = client.begin(Duration.ofHours(1));
                    open.add(transaction);
                    producer.newMessage(transaction)
                            .value(message)
                            .property("filler", "x".repeat(LARGE.get(message)))
                            .send();
                } else {
                    producer.send(message);
                }
            }
        }
        return () -> {
            broker.unload(topic);
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                DirectSubscription.await(broker.loaded(topic).checkIfTransactionBufferRecoverCompletely());
                assertThat(broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                        .isEqualTo(LARGE.size());
                for (Transaction transaction : open) {
                    TransactionClient.abort(transaction);
                }
                return assertThat(client.deliveredBeforeNext(consumer))
                        .isEqualTo(IntStream.range(0, ENTRIES)
                                .boxed()
                                .filter(message -> !LARGE.containsKey(message))
                                .toList());
            }
        };
    }

    /** Each entry begins a transaction. */
    private static Callable<Object> coordinator(RunningBroker broker) throws Exception {
        Coordinators.write(
                broker.broker(),
                COORDINATOR,
                ENTRIES + 1,
                IntStream.range(0, ENTRIES)
                        .mapToObj(number -> padded(
                                new TransactionMetadataEntry()
                                        .setMetadataOp(TransactionMetadataEntry.TransactionMetadataOp.NEW)
                                        .setTxnidMostBits(COORDINATOR)
                                        .setTxnidLeastBits(number)
                                        .setMaxLocalTxnId(number)
                                        .setStartTime(System.currentTimeMillis())
                                        .setTimeoutMs(TimeUnit.HOURS.toMillis(1))
                                        .toByteArray(),
                                number)));
        return () -> {
            Coordinators coordinators = Coordinators.of(broker.broker());
            coordinators.loadEventually(COORDINATOR);
            return assertThat(coordinators.unfinished(COORDINATOR))
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.range(0, ENTRIES).boxed().toList());
        };
    }

    /** Appends a field that Pulsar does not know, and skips. */
    private static byte[] padded(byte[] record, int entry) {
        ByteString filler = ByteString.copyFrom(new byte[LARGE.getOrDefault(entry, 0)]);
        return Bytes.concat(
                record,
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(99, filler)
                        .build()
                        .toByteArray());
    }
}
