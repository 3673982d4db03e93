package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.HandleState;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RandomRecords;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.pulsar.ActorPendingAckStoreProvider;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.MetaStore;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Pulsar's own replay gets the same state from a checkpoint as from the log that it replaces, with any cursor. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class CheckpointEquivalenceIT {
    private static final String TOPIC = "persistent://public/default/checkpoints";
    private static final int LOGS = Integer.getInteger("ackrecovery.it.logs", 60);
    private static final int MIN_IDLE_ENTRIES = 5;
    private static final Logger CHECKPOINTS = (Logger) LoggerFactory.getLogger("io.ackrecovery.pulsar.checkpoint");
    private static final AtomicInteger SUBSCRIPTIONS = new AtomicInteger();

    private static LogLines lines;
    private static BrokerCluster cluster;
    private static PulsarService broker;
    private static PersistentTopic topic;
    private static List<Position> entries;

    /** @param rewound the cursor cannot come back before this position */
    private record Written(long seed, List<byte[]> log, List<byte[]> checkpoint, Position rewound) {}

    @BeforeAll
    static void start() throws Exception {
        lines = new LogLines();
        CHECKPOINTS.setLevel(Level.DEBUG);
        cluster = new BrokerCluster();
        broker = cluster.start(BrokerCluster.STOCK, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.getProperties().setProperty("ackRecoveryCheckpointForSize", "true");
            conf.getProperties().setProperty("ackRecoveryCheckpointMinEntries", "" + 20 * MIN_IDLE_ENTRIES);
            conf.getProperties().setProperty("ackRecoveryCheckpointInterval", "100ms");
            conf.getProperties().setProperty("ackRecoveryCheckpointMaxHold", "1s");
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1h");
        });
        topic = (PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(TOPIC).get(30, TimeUnit.SECONDS);
        entries = SubscriptionLogs.addAll(
                topic.getManagedLedger(), Stream.generate(() -> new byte[1]).limit(4_000));
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        cluster.close();
        CHECKPOINTS.setLevel(null);
        lines.close();
    }

    @Test
    void aCheckpointHasTheEffectOfItsLog() throws Exception {
        BrokerCluster.use(broker, new ActorPendingAckStoreProvider());
        List<Written> written = inParallel(LongStream.range(0, LOGS).mapToObj(seed -> () -> checkpoint(seed)));
        written.removeIf(one -> one.checkpoint().isEmpty());
        assertThat(written).hasSizeGreaterThan(LOGS / 4);
        List<HandleState> ours = inParallel(written.stream().map(one -> () -> replay(one, one.checkpoint())));

        BrokerCluster.use(broker, new MLPendingAckStoreProvider());
        List<HandleState> expected = inParallel(written.stream().map(one -> () -> replay(one, one.log())));
        List<HandleState> trimmed = inParallel(written.stream().map(one -> () -> replay(one, one.checkpoint())));
        List<HandleState> crashed =
                inParallel(written.stream().map(one -> () -> replay(one, concat(one.log(), one.checkpoint()))));

        assertThat(expected).allMatch(HandleState::ready);
        SoftAssertions.assertSoftly(softly -> {
            for (int i = 0; i < written.size(); i++) {
                long seed = written.get(i).seed();
                softly.assertThat(ours.get(i)).as("seed %d, our replay", seed).isEqualTo(expected.get(i));
                softly.assertThat(trimmed.get(i)).as("seed %d", seed).isEqualTo(expected.get(i));
                softly.assertThat(crashed.get(i))
                        .as("seed %d, before the trim", seed)
                        .isEqualTo(expected.get(i));
            }
        });
    }

    /** Once the whole batch is held, Pulsar no longer sees the conflict. The commit would then lose a message. */
    @Test
    void aRefusedPartStaysRefusedAfterACrashBeforeTheTrim() throws Exception {
        TxnId holder = new TxnId(0, 1);
        TxnId refused = new TxnId(0, 2);
        List<byte[]> log = Stream.of(
                        ack(holder, 1, 0b110),
                        ack(refused, 1, 0b110),
                        new Commit(refused, AckType.INDIVIDUAL),
                        ack(holder, 1, 0b001))
                .map(PendingAckRecordFormat::encode)
                .toList();
        BrokerCluster.use(broker, new ActorPendingAckStoreProvider());
        List<byte[]> crashed = concat(log, checkpoint(0, log).checkpoint());

        BrokerCluster.use(broker, new MLPendingAckStoreProvider());

        assertThat(replay(subscribe(crashed))).isEqualTo(replay(subscribe(log)));
    }

    /** Its open transactions come first, and all of its commits have the same id. */
    @Test
    void aCheckpointOfTheFirstFormatOpensWhole() throws Exception {
        TxnId open = new TxnId(0, 7);
        TxnId own = new TxnId(16_383, 0);
        Commit commit = new Commit(own, AckType.INDIVIDUAL);
        List<byte[]> log = Stream.<List<PendingAckRecord>>of(
                        List.of(ack(open, 1), ack(open, 2, 0b110)),
                        List.of(ack(own, 2, 0b101), ack(own, 3), commit),
                        List.of(ack(open, 6)),
                        List.of(ack(own, 4, 0b110), ack(own, 4, 0b101), ack(own, 4, 0b011), ack(own, 5), commit))
                .map(PendingAckRecordFormat::encodeBatch)
                .toList();
        BrokerCluster.use(broker, new MLPendingAckStoreProvider());
        HandleState expected = replay(subscribe(log));

        BrokerCluster.use(broker, new ActorPendingAckStoreProvider());

        assertThat(replay(subscribe(log))).isEqualTo(expected);
        assertThat(replay(subscribe(checkpoint(0, log).checkpoint()))).isEqualTo(expected);
        assertThat(expected.acknowledged())
                .filteredOn(entry -> entry.endsWith("acknowledged"))
                .hasSize(3);
        assertThat(expected.byTransaction().get("(0,7)")).hasSize(3);
    }

    private static PendingAckRecord ack(TxnId transaction, int entry, long... ackSet) {
        Position at = entries.get(entry);
        return new IndividualAck(
                transaction, List.of(new AckedPosition(at.getLedgerId(), at.getEntryId(), 3 * ackSet.length, ackSet)));
    }

    /** The fewer entries a log acknowledges, the more conflicts it has. */
    private static Written checkpoint(long seed) throws Exception {
        RandomRecords records = new RandomRecords(seed, entries.subList(0, seed % 2 == 0 ? 1_000 : entries.size()));
        return checkpoint(seed, records.withFreshIds(seed % 10 == 0));
    }

    private static Written checkpoint(long seed, List<byte[]> records) throws Exception {
        byte[] filler = PendingAckRecordFormat.encode(new Commit(new TxnId(1, 0), AckType.INDIVIDUAL));
        PersistentSubscription subscription = subscribe(concat(records, Collections.nCopies(MIN_IDLE_ENTRIES, filler)));
        PendingAckHandleImpl handle = new PendingAckHandleImpl(subscription);
        handle.pendingAckHandleFuture().get(30, TimeUnit.SECONDS);
        ManagedCursor log = handle.getStoreManageLedger()
                .get(30, TimeUnit.SECONDS)
                .getCursors()
                .iterator()
                .next();
        Pause.until(() -> log.getNumberOfEntriesInBacklog(true) < MIN_IDLE_ENTRIES || wasDeclined(log));
        CursorLedgers.awaitPersisted(log);
        boolean isShortened = log.getNumberOfEntriesInBacklog(true) < MIN_IDLE_ENTRIES;
        // The plug-in may have added records before the checkpoint.
        Map<Boolean, List<byte[]>> trimmed = log
                .getManagedLedger()
                .newNonDurableCursor(PositionFactory.create(
                        log.getManagedLedger().getLedgersInfo().lastKey(), -1))
                .readEntries(BrokerCluster.ENTRIES_PER_LEDGER)
                .stream()
                .collect(Collectors.partitioningBy(
                        entry -> log.isMessageDeleted(entry.getPosition()),
                        Collectors.mapping(Entry::getDataAndRelease, Collectors.toList())));
        handle.closeAsync().get(30, TimeUnit.SECONDS);
        MetaStore metadata = ((ManagedLedgerFactoryImpl) broker.getDefaultManagedLedgerFactory()).getMetaStore();
        LogPosition rewound = new StoredMetadata(metadata, null, null)
                .rewindPosition(topic.getManagedLedger().getName(), subscription.getName())
                .get(30, TimeUnit.SECONDS);
        return new Written(
                seed,
                concat(records, trimmed.get(true)),
                isShortened ? trimmed.get(false) : List.of(),
                Positions.toManagedLedger(rewound));
    }

    private static boolean wasDeclined(ManagedCursor log) {
        return lines.at(Level.DEBUG).stream()
                .anyMatch(line ->
                        line.contains(log.getManagedLedger().getName()) && line.contains("cannot be repeated safely"));
    }

    private static HandleState replay(Written written, List<byte[]> log) throws Exception {
        PersistentSubscription subscription = subscribe(log);
        SplittableRandom random = new SplittableRandom(written.seed());
        int percentKnown = 10 * random.nextInt(4);
        subscription
                .getCursor()
                .delete(entries.stream()
                        .filter(entry -> random.nextInt(100) < percentKnown || entry.compareTo(written.rewound()) <= 0)
                        .toList());
        return replay(subscription);
    }

    private static HandleState replay(PersistentSubscription subscription) throws Exception {
        PendingAckHandleImpl handle = new PendingAckHandleImpl(subscription);
        HandleState state = HandleState.of(handle, subscription, entries);
        handle.closeAsync().get(30, TimeUnit.SECONDS);
        return state;
    }

    /** The subscription's own handle finds no log, and never loads this one. */
    private static PersistentSubscription subscribe(List<byte[]> log) throws Exception {
        String name = "sub-" + SUBSCRIPTIONS.incrementAndGet();
        PersistentSubscription subscription =
                (PersistentSubscription) topic.createSubscription(name, InitialPosition.Earliest, false, null)
                        .get(30, TimeUnit.SECONDS);
        subscription.getPendingAckHandle().pendingAckHandleFuture().get(30, TimeUnit.SECONDS);
        SubscriptionLogs.write(broker, TOPIC, name, 1_000, log.stream());
        return subscription;
    }

    private static List<byte[]> concat(List<byte[]> first, List<byte[]> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static <T> List<T> inParallel(Stream<Callable<T>> tasks) throws Exception {
        return Parallel.call(16, tasks.toList());
    }
}
