package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker that makes checkpoints all the time is killed again and again while transactions acknowledge messages. Each new broker must deliver exactly
 * the messages that no committed transaction has acknowledged. Runs longer with {@code -Dackrecovery.it.crashes=PT1H}; a failure prints the seed for {@code
 * -Dackrecovery.it.seed}.
 */
@Tag("long")
@Tag("weekly")
class BrokerCrashIT {

    private static final Duration TIME = Duration.parse(System.getProperty("ackrecovery.it.crashes", "PT0S"));
    private static final long SEED = Long.getLong("ackrecovery.it.seed", System.nanoTime());
    /** More are sent when half of these are acknowledged. */
    private static final int MESSAGES = 3_000;

    private static final String TOPIC = "persistent://public/default/crashes";

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final int port = FreePort.take();

    /** The messages that no committed transaction has acknowledged. */
    private final TreeSet<Integer> open = new TreeSet<>();

    private int sent;

    /** Transactions whose end the broker has not confirmed, and what they acknowledge. */
    private final Map<TxnID, Ending> unconfirmed = new LinkedHashMap<>();

    private record Ending(List<Integer> messages, boolean commit) {}

    @TempDir
    private Path folder;

    @Test
    void noCrashLosesOrRepeatsAMessage() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            cluster.run(BrokerCluster.OURS).close(); // Creates the namespaces.
            Instant end = Instant.now().plus(TIME);
            int starts = 0;
            do {
                try (JavaProcess broker = start(cluster, starts++);
                        TransactionClient client =
                                new TransactionClient("pulsar://127.0.0.1:" + port, Duration.ofSeconds(60))) {
                    if (starts == 1) {
                        client.subscribe(TOPIC).close();
                    }
                    endUnconfirmed(client);
                    if (open.size() < MESSAGES / 2) {
                        produce(client);
                    }
                    try (Consumer<Integer> consumer = client.subscribe(TOPIC)) {
                        List<Message<Integer>> delivered = TransactionClient.delivered(consumer, open);
                        assertThat(delivered.stream().map(Message::getValue).toList())
                                .as("start %d, seed %d", starts, SEED)
                                .containsExactlyInAnyOrderElementsOf(open);
                        acknowledge(client, consumer, delivered, broker);
                    }
                }
            } while (Instant.now().isBefore(end) || starts < 3);
        }
    }

    private void produce(TransactionClient client) throws PulsarClientException {
        client.produce(TOPIC, sent, MESSAGES);
        IntStream.range(sent, sent + MESSAGES).forEach(open::add);
        sent += MESSAGES;
    }

    private JavaProcess start(BrokerCluster cluster, int number) throws Exception {
        Path home = Files.createDirectory(folder.resolve("start-" + number));
        BrokerHome.install(
                home,
                cluster.metadataUrl(),
                port,
                FreePort.take(),
                List.of(
                        "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                        "ackRecoveryCheckpointForSize=true",
                        "ackRecoveryCheckpointMinEntries=100",
                        "ackRecoveryCheckpointInterval=200ms",
                        "ackRecoveryCheckpointMaxHold=1s",
                        "ackRecoveryCheckpointTimeout=1s",
                        "managedLedgerMaxUnackedRangesToPersist=50",
                        "managedLedgerMaxEntriesPerLedger=150",
                        "managedLedgerMinLedgerRolloverTimeMinutes=0",
                        "loadBalancerEnabled=false",
                        "metadataStoreSessionTimeoutMillis=5000"));
        JavaProcess broker = JavaProcess.broker(home);
        broker.awaitReady();
        return broker;
    }

    /** The killed broker may have ended them or not. */
    private void endUnconfirmed(TransactionClient client) {
        unconfirmed.forEach((transaction, ending) -> {
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> end(client, transaction, ending));
            if (ending.commit()) {
                open.removeAll(ending.messages());
            }
        });
        unconfirmed.clear();
    }

    /** Returns whether the transaction has ended. */
    private static boolean end(TransactionClient client, TxnID transaction, Ending ending) throws Exception {
        try {
            client.end(transaction, ending.commit());
            return true;
        } catch (ExecutionException failed) {
            // Its coordinator no longer has it: it has ended before.
            return String.valueOf(failed.getMessage()).matches("(?s).*(NotFound|not found|InvalidTxnStatus).*");
        }
    }

    /** Acknowledges some messages in transactions, never the first ones, and kills the broker meanwhile. */
    private void acknowledge(
            TransactionClient client, Consumer<Integer> consumer, List<Message<Integer>> delivered, JavaProcess broker)
            throws Exception {
        int number = Math.min(delivered.size() / 3, 400);
        int killAt = random.nextInt(number / 2, number);
        for (int i = 0; i < number; i++) {
            if (i == killAt) {
                broker.signal("KILL");
                break;
            }
            Transaction transaction = client.begin();
            Message<Integer> message = delivered.get(delivered.size() - 1 - 2 * i);
            consumer.acknowledgeAsync(message.getMessageId(), transaction).get(30, TimeUnit.SECONDS);
            boolean commit = random.nextInt(4) > 0;
            TxnID id = transaction.getTxnID();
            synchronized (unconfirmed) {
                unconfirmed.put(id, new Ending(List.of(message.getValue()), commit));
            }
            if (random.nextInt(10) > 0) {
                (commit ? transaction.commit() : transaction.abort()).thenRun(() -> {
                    synchronized (unconfirmed) {
                        Ending confirmed = unconfirmed.remove(id);
                        if (confirmed.commit()) {
                            open.removeAll(confirmed.messages());
                        }
                    }
                });
            }
        }
        broker.awaitExit();
    }
}
