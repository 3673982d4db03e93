package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HandleState;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A replay fails halfway. Restarting it from the beginning would be wrong: a broker's handle commits the cumulative acknowledgement it
 * holds, whichever transaction it belongs to.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class BrokerResumeIT {

    private static final TxnId COMMITTED = new TxnId(0, 1_000_001);
    private static final TxnId OPEN = new TxnId(0, 1_000_002);
    private static final TxnId LATER = new TxnId(0, 1_000_003);

    /** Number of records in the log's first ledger. They are applied before reads of the next ledger fail. */
    private static final int BEFORE_THE_FAILURE = 3;

    @Test
    void acksOfAnOpenTransactionStayPendingAfterAFailureDuringReplay(BrokerCluster cluster) throws Exception {
        try (LogLines lines = new LogLines();
                // A read during the open would use up the failures.
                RunningBroker ours = cluster.run(
                        BrokerCluster.OURS,
                        conf -> conf.getProperties().setProperty("ackRecoveryLogPipelineBytes", "0"))) {
            PersistentSubscription subscription = subscription(ours, "resumed");
            List<Position> messages = addTwelve(subscription);
            List<Position> log = SubscriptionLogs.write(
                    ours.broker(),
                    subscription.getTopicName(),
                    TransactionClient.SUBSCRIPTION,
                    BEFORE_THE_FAILURE,
                    records(messages).map(PendingAckRecordFormat::encode));
            ours.tap().failReads(log.get(BEFORE_THE_FAILURE).getLedgerId(), 2);

            HandleState state = HandleState.of(new PendingAckHandleImpl(subscription), subscription, messages);

            assertThat(lines.at(Level.WARN))
                    .filteredOn(line -> line.contains(SubscriptionLogs.name(subscription.getTopicName())))
                    .hasSize(2)
                    .allMatch(line -> line.contains("failed, retrying in"));
            assertThat(acknowledged(state)).isEqualTo(6);
            assertThat(state.cumulative()).startsWith("(0,1000002)");
            assertThat(state.byTransaction()).hasSize(1);
        }
    }

    /** Control for the test above. */
    @Test
    void aReplayFromTheBeginningWouldCommitThem(BrokerCluster cluster) throws Exception {
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS)) {
            PersistentSubscription subscription = subscription(ours, "from-the-start");
            List<Position> messages = addTwelve(subscription);
            PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
            MLPendingAckReplyCallBack replay = new MLPendingAckReplyCallBack(handle);

            records(messages).limit(BEFORE_THE_FAILURE).forEach(record -> replay.handleMetadataEntry(entry(record)));
            assertThat(acknowledged(HandleState.of(handle, subscription, messages)))
                    .isEqualTo(6);
            records(messages).forEach(record -> replay.handleMetadataEntry(entry(record)));

            assertThat(acknowledged(HandleState.of(handle, subscription, messages)))
                    .isEqualTo(10);
        }
    }

    private static Stream<PendingAckRecord> records(List<Position> messages) {
        return Stream.of(
                new PendingAckRecord.CumulativeAck(COMMITTED, acked(messages.get(5))),
                new PendingAckRecord.Commit(COMMITTED, AckType.CUMULATIVE),
                new PendingAckRecord.CumulativeAck(OPEN, acked(messages.get(9))),
                new PendingAckRecord.IndividualAck(LATER, List.of(acked(messages.get(11)))));
    }

    private static AckedPosition acked(Position position) {
        return new AckedPosition(position.getLedgerId(), position.getEntryId(), 1, new long[0]);
    }

    private static long acknowledged(HandleState state) {
        return state.acknowledged().stream()
                .filter(position -> position.endsWith("acknowledged"))
                .count();
    }

    private static PendingAckMetadataEntry entry(PendingAckRecord record) {
        byte[] bytes = PendingAckRecordFormat.encode(record);
        PendingAckMetadataEntry entry = new PendingAckMetadataEntry();
        entry.parseFrom(Unpooled.wrappedBuffer(bytes), bytes.length);
        return entry;
    }

    private static PersistentSubscription subscription(RunningBroker ours, String topic) throws Exception {
        PersistentTopic loaded = (PersistentTopic) ours.broker()
                .getBrokerService()
                .getOrCreateTopic("persistent://public/default/" + topic)
                .get(15, TimeUnit.SECONDS);
        return (PersistentSubscription)
                loaded.createSubscription(TransactionClient.SUBSCRIPTION, InitialPosition.Earliest, false, null)
                        .get(15, TimeUnit.SECONDS);
    }

    private static List<Position> addTwelve(PersistentSubscription subscription) {
        return Stream.generate(() -> SubscriptionLogs.add(
                        ((PersistentTopic) subscription.getTopic()).getManagedLedger(), new byte[1]))
                .limit(12)
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }
}
