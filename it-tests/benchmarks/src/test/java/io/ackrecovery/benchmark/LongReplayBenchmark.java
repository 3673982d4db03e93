package io.ackrecovery.benchmark;

import com.google.common.collect.Lists;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.ClientLog;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleDisabled;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.RetentionPolicies;

/** The time to replay one long log, on each of two {@link Sides}, and what limits it: the reads, and Pulsar's handle. */
final class LongReplayBenchmark implements Sides.Workload {

    private static final List<String> CASES = List.of("small", "small-striped", "large", "parts", "client", "holes");
    private static final Set<String> WITH_LIMITS = Set.of("small", "small-striped", "parts", "client");
    private static final int CLIENT_RECORDS = 55_000;
    private static final int RECORDS_WITH_HOLES = 3_000;

    private static final int LARGE_ENTRIES = 1_500;
    private static final int LARGE_BYTES = 128_000;
    private static final int LARGE_AT_ONCE = 50;

    private final ProductionCluster cluster;
    private final RunningBroker broker;
    private final Options options;
    private final TransactionPendingAckStoreProvider provider;
    private Callable<Map<String, Double>> replay;
    private PendingAckLog pendingAcks;

    /** Loads a subscription with a provider, and returns the seconds. */
    private interface Load {
        double seconds(TransactionPendingAckStoreProvider provider) throws Exception;
    }

    private record PendingAckLog(List<Long> ledgers, Load load) {}

    LongReplayBenchmark(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.broker = cluster.brokers().get(0);
        this.options = options;
        provider = broker.broker().getTransactionPendingAckStoreProvider();
    }

    static void compare(Options options) throws Exception {
        List<String> cases = options.list("--case", String.join(",", CASES));
        if (!CASES.containsAll(cases)) {
            throw new IllegalArgumentException("--case must be some of " + CASES + ", not " + cases);
        }
        Findings findings = new Findings(options);
        Rounds rounds = new Rounds(options.number("--warm-ups", 1), options.number("--rounds", 3));
        try (Sides sides = new Sides(options).awaitingCompilers()) {
            for (String name : cases) {
                sides.prepare("write " + name);
                sides.prepare("flush");
                Samples samples = sides.measure("replay", rounds).withRatio("ours/stock speed", "stock s", "ours s");
                for (int round = 0;
                        WITH_LIMITS.contains(name) && round < options.number("--limit-rounds", rounds.counted());
                        round++) {
                    sides.awaitCompilers();
                    sides.ask("stock", "limits").forEach(samples::add);
                }
                findings.add(name, samples.medians());
            }
        }
        findings.write();
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        if (command.get(0).equals("replay")) {
            return repeatReplay();
        }
        if (command.get(0).equals("flush")) {
            cluster.flushBookies();
            return Map.of();
        }
        if (command.get(0).equals("limits")) {
            return limits();
        }
        String name = command.get(1);
        Quorums quorums = switch (name) {
            case "small-striped" -> Quorums.STRIPED;
            case "holes" -> Quorums.TRIPLED;
            default -> Quorums.MIRRORED;
        };
        String namespace = cluster.createNamespace(broker, name, quorums);
        broker.broker().getAdminClient().namespaces().setRetention("public/" + name, new RetentionPolicies(-1, -1));
        PersistentTopic topic = load(namespace + "topic");
        if (name.equals("large")) {
            replay = largeMessages(topic);
            return Map.of();
        }
        pendingAcks = switch (name) {
            case "client" -> replayOf(topic, repeated(topic, writeWithClient(topic, CLIENT_RECORDS)));
            case "holes" -> replayOf(topic, withHoles(writeWithClient(topic, RECORDS_WITH_HOLES)));
            default -> generated(topic, options.number("--records", 100_000), name.equals("parts"));
        };
        replay = () -> Map.of("s", pendingAcks.load().seconds(provider));
        return Map.of();
    }

    private Map<String, Double> repeatReplay() throws Exception {
        Meter meter = new Meter(options);
        Samples replays = new Samples();
        while (meter.needsMore()) {
            meter.measure(replay).forEach(replays::add);
        }
        Map<String, Double> figures = replays.medians();
        figures.put("s", replays.of("s").getAverage());
        figures.putAll(meter.cpuSeconds());
        return figures;
    }

    private Map<String, Double> limits() throws Exception {
        Map<String, Double> figures = new LinkedHashMap<>();
        List<byte[]> entries = List.of();
        for (boolean inBatches : List.of(false, true)) {
            long began = System.nanoTime();
            entries = new BareReads(broker.broker().getBookKeeperClient(), inBatches).read(pendingAcks.ledgers());
            figures.put(inBatches ? "batch reads s" : "single reads s", (System.nanoTime() - began) / 1e9);
        }
        figures.put("handle s", pendingAcks.load().seconds(HandleAlone.of(entries)));
        BenchmarkBroker.use(broker.broker(), provider);
        return figures;
    }

    private ClientLog writeWithClient(PersistentTopic topic, int records) throws Exception {
        return ClientLog.write(broker, topic.getName(), options.number("--records", records));
    }

    /** A client needs much longer to write the entries. The cursor covers a repeated transaction as it does the first. */
    private ClientLog repeated(PersistentTopic topic, ClientLog written) throws Exception {
        int times = options.number("--times", 1);
        if (times == 1) {
            return written;
        }
        ManagedLedger log = broker.cursorOfLog(topic.getName()).getManagedLedger();
        ManagedCursor reader = log.newNonDurableCursor(PositionFactory.EARLIEST);
        List<byte[]> entries = new ArrayList<>();
        while (reader.hasMoreEntries()) {
            reader.readEntries(500).forEach(entry -> entries.add(entry.getDataAndRelease()));
        }
        log.deleteCursor(reader.getName());
        for (int time = 1; time < times; time++) {
            for (List<byte[]> part : Lists.partition(entries.subList(0, written.entries() - ClientLog.ACKS), 2_000)) {
                SubscriptionLogs.addAll(log, part.stream());
            }
        }
        System.err.println("  entries: " + log.getNumberOfEntries());
        return new ClientLog(
                (int) log.getNumberOfEntries(), List.copyOf(log.getLedgersInfo().keySet()));
    }

    /** Each of the three copies lacks every third entry. */
    private ClientLog withHoles(ClientLog log) throws Exception {
        for (long ledger : log.ledgers()) {
            cluster.hideInTurn(ledger, 0);
        }
        return log;
    }

    private PendingAckLog replayOf(PersistentTopic topic, ClientLog log) throws Exception {
        PersistentSubscription subscription = broker.subscription(topic.getName());
        PendingAckHandle own = subscription.getPendingAckHandle();
        RealLog.install(subscription, new PendingAckHandleDisabled());
        own.closeAsync().get(1, TimeUnit.MINUTES);
        return new PendingAckLog(log.ledgers(), with -> {
            Loading loading = new BenchmarkBroker(topic)
                    .begin(with, List.of(new BrokerLog(subscription, log.entries(), log.ledgers())));
            try {
                RealLog.install(subscription, loading.handles().get(0));
                double seconds = loading.untilReplayed(TimeUnit.MINUTES.toSeconds(10));
                requireOneOpen(loading.handles().get(0).getStats(false).ongoingTxnSize);
                return seconds;
            } finally {
                RealLog.install(subscription, new PendingAckHandleDisabled());
                loading.close();
            }
        });
    }

    private static void requireOneOpen(long transactions) {
        if (transactions != 1) {
            throw new IllegalStateException(transactions + " open transactions");
        }
    }

    /** @param hasParts whether messages and writes are batched, and the subscription's cursor is lost */
    private PendingAckLog generated(PersistentTopic topic, int records, boolean hasParts) throws Exception {
        RealLog log = RealLog.write(new BenchmarkBroker(topic), records, hasParts);
        return new PendingAckLog(log.ledgers(), with -> log.seconds(with, hasParts));
    }

    /** The messages follow a transaction that stays open, so the snapshot does not advance. */
    private Callable<Map<String, Double>> largeMessages(PersistentTopic topic) throws Exception {
        new TopicWriter(topic).send(new TxnID(100, 1)).get(1, TimeUnit.MINUTES);
        ByteBuf message = TopicWriter.message(null, LARGE_BYTES);
        byte[] bytes = ByteBufUtil.getBytes(message);
        message.release();
        for (int written = 0; written < LARGE_ENTRIES; written += LARGE_AT_ONCE) {
            SubscriptionLogs.addAll(
                    topic.getManagedLedger(), Stream.generate(() -> bytes).limit(LARGE_AT_ONCE));
        }
        long ledger = topic.getLastPosition().getLedgerId();
        int stall = options.number("--stall", 0);
        return () -> {
            broker.unload(topic.getName());
            cluster.loads().forEach(bookie -> bookie.reset(BookieLoad.UNLIMITED));
            if (stall > 0) {
                new Thread(() -> stall(ledger, stall)).start();
            }
            long began = System.nanoTime();
            requireOneOpen(load(topic.getName()).getTransactionBuffer().getOngoingTxnCount());
            return Map.of("s", (System.nanoTime() - began) / 1e9 - stall);
        };
    }

    /** Lets all bookies hang for some seconds, once a tenth of the ledger is read. */
    private void stall(long ledger, int seconds) {
        try {
            while (cluster.loads().stream()
                            .mapToInt(bookie -> bookie.reads(ledger))
                            .sum()
                    < LARGE_ENTRIES / 10) {
                Thread.sleep(1);
            }
            List<Integer> all =
                    IntStream.range(0, cluster.loads().size()).boxed().toList();
            long began = System.nanoTime();
            cluster.inject(Fault.HANG, all);
            TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(seconds) - (System.nanoTime() - began));
            cluster.heal();
        } catch (Exception failed) {
            throw new IllegalStateException("cannot stall the bookies", failed);
        }
    }

    private PersistentTopic load(String name) throws Exception {
        PersistentTopic topic = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(name).get(1, TimeUnit.MINUTES);
        topic.checkIfTransactionBufferRecoverCompletely().get(10, TimeUnit.MINUTES);
        return topic;
    }
}
