package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HandleState;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The plug-in keeps ended transactions from the handle. On random logs, handle and cursor must end up as if the handle
 * had received every record.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("version")
class PlainReplayIT {

    private static final String TOPIC = "persistent://public/plain/plain";
    private static final int SEEDS = Integer.getInteger("ackrecovery.it.seeds", 100);
    private static final int FEW_ENTRIES = 60;

    /** Enough for more open acknowledgements than the plug-in keeps back. */
    private static final int MANY_ENTRIES = 8_000;

    private static final int BATCH_SIZE = 8;
    private static final int TRANSACTIONS_AT_ONCE = 6;

    /** What a log has besides acknowledgements of whole entries, conflicts, commits and aborts. */
    private enum Extra {
        NONE,
        PARTS,
        CUMULATIVE,
        AFTER_TOPIC,
        LONG_LISTS
    }

    /** @param order of the open transactions; "null" if the handle has never accepted an acknowledgement */
    private record State(HandleState handle, String order, Position markDelete, long backlog) {}

    @Test
    void handleAndCursorAreAsAfterAPlainReplay(@ForStock BrokerCluster cluster) throws Exception {
        try (PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(MANY_ENTRIES / 3);
            // This guard would make every handle accept an acknowledgement.
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "late-ack");
            // When Pulsar 5.0 stores a commit, it changes the handle later and on another thread.
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(1e-6);
        })) {
            broker.getAdminClient().namespaces().createNamespace("public/plain");
            broker.getAdminClient().lookups().lookupTopic(TOPIC);
            PersistentTopic topic = (PersistentTopic)
                    broker.getBrokerService().getOrCreateTopic(TOPIC).get(1, TimeUnit.MINUTES);
            List<Position> all = SubscriptionLogs.addAll(
                    topic.getManagedLedger(), Stream.generate(() -> new byte[1]).limit(MANY_ENTRIES));

            for (int seed = 0; seed < SEEDS; seed++) {
                Extra extra = Extra.values()[seed % Extra.values().length];
                List<Position> entries = extra == Extra.LONG_LISTS ? all : all.subList(0, FEW_ENTRIES);
                List<PendingAckMetadataEntry> log = log(new SplittableRandom(seed), entries, extra);
                topic.getManagedLedger().getConfig().setDeletionAtBatchIndexLevelEnabled(seed % 2 == 0);

                PersistentSubscription plain = subscribe(topic, "plain", seed, entries);
                PendingAckHandleImpl expected = (PendingAckHandleImpl) plain.getPendingAckHandle();
                replayPlainly(log, expected);

                PersistentSubscription ours = subscribe(topic, "ours", seed, entries);
                SubscriptionLogs.write(
                        broker,
                        TOPIC,
                        ours.getName(),
                        MANY_ENTRIES,
                        log.stream().map(PendingAckMetadataEntry::toByteArray));
                DirectSubscription.await(topic.unloadSubscription(ours.getName()));

                assertThat(state(topic.getSubscription(ours.getName()), entries))
                        .as("seed %d, %s", seed, extra)
                        .isEqualTo(state(plain, entries));
            }
        }
    }

    /** One task per record, as for live requests: Pulsar 5.0.2 forgets a committed transaction in a later task. */
    private static void replayPlainly(List<PendingAckMetadataEntry> log, PendingAckHandleImpl handle) throws Exception {
        ExecutorService thread = handle.getInternalPinnedExecutor();
        for (PendingAckMetadataEntry record : log) {
            thread.submit(() -> new MLPendingAckReplyCallBack(handle).handleMetadataEntry(record))
                    .get();
        }
        thread.submit(() -> {}).get();
    }

    /** The cursor has some of the entries already, as after a crash or a seek. */
    private static PersistentSubscription subscribe(
            PersistentTopic topic, String side, int seed, List<Position> entries) throws Exception {
        PersistentSubscription subscription =
                (PersistentSubscription) topic.createSubscription(side + seed, InitialPosition.Earliest, false, null)
                        .get(1, TimeUnit.MINUTES);
        DirectSubscription.await(subscription.getPendingAckHandle().pendingAckHandleFuture());
        subscription
                .getCursor()
                .delete(new SplittableRandom(-seed)
                        .ints(1 + seed % 13, 0, FEW_ENTRIES)
                        .mapToObj(entries::get)
                        .toList());
        return subscription;
    }

    private static State state(PersistentSubscription subscription, List<Position> entries) throws Exception {
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        HandleState state = HandleState.of(handle, subscription, entries);
        Map<?, ?> open =
                (Map<?, ?>) Interception.field(PendingAckHandleImpl.class, "individualAckOfTransaction", handle);
        ManagedCursor cursor = subscription.getCursor();
        return new State(
                state,
                open == null ? "null" : open.keySet().toString(),
                cursor.getMarkDeletedPosition(),
                cursor.getNumberOfEntriesInBacklog(true));
    }

    private static List<PendingAckMetadataEntry> log(SplittableRandom random, List<Position> entries, Extra extra) {
        List<PendingAckMetadataEntry> log = new ArrayList<>();
        long[] ids = LongStream.range(0, TRANSACTIONS_AT_ONCE).toArray();
        for (int left = random.nextInt(1, 80); left > 0; left--) {
            int slot = random.nextInt(ids.length);
            if (extra == Extra.CUMULATIVE && random.nextInt(20) == 0) {
                long id = Long.MAX_VALUE - left;
                PendingAckMetadataEntry ack = record(PendingAckOp.ACK, id).setAckType(AckType.Cumulative);
                add(ack, entries.get(random.nextInt(entries.size() / 2)));
                log.add(ack);
                log.add(end(random, id).setAckType(AckType.Cumulative));
            } else if (random.nextInt(extra == Extra.LONG_LISTS ? 7 : 3) == 0) {
                log.add(end(random, ids[slot]));
                // Sometimes, records of a transaction follow its end.
                ids[slot] += random.nextInt(5) == 0 ? 0 : ids.length;
            } else {
                log.add(ack(random, ids[slot], entries, extra));
            }
        }
        return log;
    }

    private static PendingAckMetadataEntry ack(SplittableRandom random, long id, List<Position> entries, Extra extra) {
        PendingAckMetadataEntry ack = record(PendingAckOp.ACK, id);
        if (extra == Extra.LONG_LISTS) {
            int first = random.nextInt(entries.size());
            entries.stream().skip(first).limit(random.nextInt(1, 600)).forEach(entry -> add(ack, entry));
            return ack;
        }

        for (int index : random.ints(random.nextInt(1, 4), 0, entries.size()).toArray()) {
            PendingAckMetadata position = add(ack, entries.get(index));
            if (index % 20 == 7 && extra == Extra.PARTS) {
                position.addAckSet(random.nextLong(1, 1 << BATCH_SIZE));
            } else if (index % 20 == 7 && extra == Extra.AFTER_TOPIC) {
                position.setLedgerId(Integer.MAX_VALUE);
            } else {
                position.setBatchSize(random.nextInt(BATCH_SIZE));
            }
        }
        return ack;
    }

    private static PendingAckMetadata add(PendingAckMetadataEntry ack, Position entry) {
        return ack.addPendingAckMetadata()
                .setLedgerId(entry.getLedgerId())
                .setEntryId(entry.getEntryId())
                .setBatchSize(BATCH_SIZE);
    }

    private static PendingAckMetadataEntry end(SplittableRandom random, long id) {
        return record(random.nextBoolean() ? PendingAckOp.COMMIT : PendingAckOp.ABORT, id);
    }

    private static PendingAckMetadataEntry record(PendingAckOp operation, long id) {
        return new PendingAckMetadataEntry()
                .setPendingAckOp(operation)
                .setAckType(AckType.Individual)
                .setTxnidMostBits(0)
                .setTxnidLeastBits(id);
    }
}
