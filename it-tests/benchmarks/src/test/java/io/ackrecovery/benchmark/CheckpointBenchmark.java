package io.ackrecovery.benchmark;

import io.ackrecovery.benchmark.Rounds.Side;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.TxnAction;

/**
 * A subscription whose first message stays unacknowledged, with many committed transactions after it and 20 open ones: how long a broker takes to
 * load it after a restart, and what the checkpoints cost while transactions are committed.
 */
final class CheckpointBenchmark {

    private static final int OPEN = 20;
    private static final int ENTRIES_PER_LEDGER = 50_000;
    private static final long TIMEOUT_SECONDS = 1_800;

    private CheckpointBenchmark() {}

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        String selected = options.text("--case", "load,cost,bytes");
        if (selected.contains("load")) {
            int transactions = options.number("--transactions", 200_000);
            findings.add("%,d committed transactions".formatted(transactions), load(transactions));
            findings.add("in new processes", start(transactions, options.number("--starts", 3)));
        }
        if (selected.contains("cost")) {
            findings.add("transactions per second", cost(options));
        }
        if (selected.contains("bytes")) {
            CheckpointBytes.run(options, findings);
        }
        findings.write();
    }

    private static Map<String, Double> load(int transactions) throws Exception {
        Map<String, Double> found = new LinkedHashMap<>();
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker writer = run(cluster, BrokerCluster.STOCK, false)) {
                write(writer, "stock", transactions);
                write(writer, "ours", transactions);
            }
            try (RunningBroker stock = run(cluster, BrokerCluster.STOCK, false)) {
                found.put("stock s", subscribe(stock, "stock"));
            }
            try (RunningBroker ours = run(cluster, BrokerCluster.OURS, true)) {
                found.put("ours s, without checkpoint", subscribe(ours, "ours"));
                awaitCheckpoint(ours, "ours");
            }
            try (RunningBroker ours = run(cluster, BrokerCluster.OURS, true)) {
                found.put("ours s", subscribe(ours, "ours"));
                found.put("entries", (double) entries(ours, "ours"));
            }
        }
        found.put("stock/ours time", found.get("stock s") / found.get("ours s"));
        return found;
    }

    /** The stock brokers start first, because a checkpoint makes the log shorter for them as well. */
    private static Map<String, Double> start(int transactions, int starts) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker writer = run(cluster, BrokerCluster.STOCK, false)) {
                write(writer, "long", transactions);
            }
            Rounds rounds = new Rounds(0, starts);
            Map<String, Double> found = rounds.medians(
                    Map.of("stock s", () -> ColdStartBenchmark.start(cluster, BrokerCluster.STOCK, "long", 1)));
            try (RunningBroker ours = run(cluster, BrokerCluster.OURS, true)) {
                awaitCheckpoint(ours, "long");
            }
            found.putAll(rounds.medians(
                    Map.of("ours s", () -> ColdStartBenchmark.start(cluster, BrokerCluster.OURS, "long", 1))));
            found.put("stock/ours time", found.get("stock s") / found.get("ours s"));
            return found;
        }
    }

    private static void awaitCheckpoint(RunningBroker broker, String name) throws Exception {
        subscribe(broker, name);
        while (entries(broker, name) > 1_000) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private static RunningBroker run(BrokerCluster cluster, String provider, boolean checkpoints) throws Exception {
        return cluster.run(provider, conf -> {
            conf.setManagedLedgerMaxEntriesPerLedger(ENTRIES_PER_LEDGER);
            conf.getProperties().setProperty("ackRecoveryCheckpointForSize", Boolean.toString(checkpoints));
        });
    }

    private static String topic(String name) {
        return ColdStartBenchmark.topic(name, 0);
    }

    static PersistentSubscription create(RunningBroker broker, String name, int messages) throws Exception {
        broker.broker().getAdminClient().lookups().lookupTopic(topic(name));
        PersistentTopic topic = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(topic(name)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        PersistentSubscription subscription = (PersistentSubscription)
                topic.createSubscription(TransactionClient.SUBSCRIPTION, InitialPosition.Earliest, false, null)
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        ByteBuf message = TopicWriter.message(null, 20);
        byte[] bytes = ByteBufUtil.getBytes(message);
        message.release();
        positions.put(
                name,
                SubscriptionLogs.addAll(
                        topic.getManagedLedger(), Stream.generate(() -> bytes).limit(messages)));
        return subscription;
    }

    static final Map<String, List<Position>> positions = new LinkedHashMap<>();

    private static void write(RunningBroker broker, String name, int transactions) throws Exception {
        create(broker, name, transactions + OPEN + 1);
        List<Position> messages = positions.remove(name);
        SubscriptionLogs.write(
                broker.broker(),
                topic(name),
                TransactionClient.SUBSCRIPTION,
                ENTRIES_PER_LEDGER,
                IntStream.rangeClosed(1, transactions + OPEN).boxed().flatMap(i -> {
                    TxnId transaction = new TxnId(0, 1_000_000L + i);
                    Position message = messages.get(i);
                    byte[] ack = PendingAckRecordFormat.encode(new IndividualAck(
                            transaction, List.of(new AckedPosition(message.getLedgerId(), message.getEntryId()))));
                    return i > transactions
                            ? Stream.of(ack)
                            : Stream.of(
                                    ack, PendingAckRecordFormat.encode(new Commit(transaction, AckType.INDIVIDUAL)));
                }));
    }

    /** Returns the seconds until the subscription accepts a consumer. */
    private static double subscribe(RunningBroker broker, String name) throws Exception {
        long began = System.nanoTime();
        broker.broker().getAdminClient().lookups().lookupTopic(topic(name));
        broker.broker()
                .getBrokerService()
                .getOrCreateTopic(topic(name))
                .thenCompose(topic -> ((PersistentTopic) topic)
                        .getSubscription(TransactionClient.SUBSCRIPTION)
                        .getPendingAckHandle()
                        .pendingAckHandleFuture())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return (System.nanoTime() - began) / 1e9;
    }

    private static long entries(RunningBroker broker, String name) throws Exception {
        return broker.cursorOfLog(topic(name)).getNumberOfEntriesInBacklog(false);
    }

    private static Map<String, Double> cost(Options options) throws Exception {
        int transactions = options.number("--transactions-per-round", 50_000);
        Rounds rounds = new Rounds(options.number("--warm-ups", 2), options.number("--rounds", 7));
        int messages = transactions * (options.number("--warm-ups", 2) + options.number("--rounds", 7)) + 1;
        // Brokers of one cluster would share the topics.
        try (BrokerCluster cluster = new BrokerCluster();
                BrokerCluster other = new BrokerCluster();
                RunningBroker with = run(cluster, BrokerCluster.OURS, true)) {
            Map<String, Side> sides = new LinkedHashMap<>();
            sides.put("with checkpoints", side(with, "with", messages, transactions));
            try (RunningBroker without = run(other, BrokerCluster.OURS, false)) {
                sides.put("without", side(without, "without", messages, transactions));
                Map<String, Double> found = rounds.medians(sides);
                found.put("with/without", found.get("with checkpoints") / found.get("without"));
                return found;
            }
        }
    }

    private static Side side(RunningBroker broker, String name, int messages, int transactions) throws Exception {
        PersistentSubscription subscription = create(broker, name, messages);
        List<Position> acknowledged = positions.remove(name);
        int[] next = {1};
        return () -> {
            long began = System.nanoTime();
            Semaphore permits = new Semaphore(200);
            List<CompletableFuture<?>> ended = new ArrayList<>();
            for (int i = 0; i < transactions; i++) {
                int number = next[0]++;
                TxnID transaction = new TxnID(0, number);
                permits.acquire();
                ended.add(subscription
                        .transactionIndividualAcknowledge(
                                transaction, List.of(new MutablePair<>(acknowledged.get(number), 0)))
                        .thenCompose(done -> subscription.endTxn(
                                transaction.getMostSigBits(), transaction.getLeastSigBits(), TxnAction.COMMIT_VALUE, 0))
                        .whenComplete((done, failure) -> permits.release()));
            }
            CompletableFuture.allOf(ended.toArray(CompletableFuture[]::new)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return transactions * 1e9 / (System.nanoTime() - began);
        };
    }
}
