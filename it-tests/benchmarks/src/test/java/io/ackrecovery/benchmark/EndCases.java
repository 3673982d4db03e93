package io.ackrecovery.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.store.record.TxnId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.protocol.Commands;

/** The cases of {@link ToolsBenchmark} that end one transaction and then many, on two brokers. */
final class EndCases {

    private static final int COORDINATOR = 4;
    private static final int TOPICS_OF_A_BROKER = 25;

    private EndCases() {}

    /** Varies the transactions that a skip has erased. Each has a message on both brokers, and a commit marker on one. */
    static void run(ToolCluster cluster, ToolData data, ToolTimer timer) throws Exception {
        int size = cluster.scaled(500);
        try (RunningBroker second = cluster.addBroker()) {
            List<PersistentTopic> near = createTopics(cluster, cluster.running, "ends-near");
            List<PersistentTopic> far = createTopics(cluster, second, "ends-far");
            for (int number = 0; number <= size; number++) {
                TxnID id = new TxnID(COORDINATOR, number);
                List<PersistentTopic> topics =
                        List.of(near.get(number % TOPICS_OF_A_BROKER), far.get(number % TOPICS_OF_A_BROKER));
                for (PersistentTopic topic : topics) {
                    send(topic, id);
                }
                topics.get(number % 2).endTxn(id, TxnAction.COMMIT_VALUE, -1).get(1, TimeUnit.MINUTES);
            }
            erase(cluster, size + 1);

            String one = new TxnID(COORDINATOR, size).toString();
            timer.time(
                    "one",
                    1,
                    () -> assertThat(cluster.commands
                                    .pulsarAdmin("end-transaction", "--transaction", one, "--commit", "--yes")
                                    .text())
                            .contains("is committed"));
            timer.time(
                    "all-decided",
                    size,
                    () -> assertThat(cluster.commands
                                    .pulsarAdmin("end-transaction", "--all-decided", "--search", "--yes")
                                    .text())
                            .containsPattern("\\b(" + size + "|" + (size + 1) + ") committed"));
        }
    }

    private static List<PersistentTopic> createTopics(ToolCluster cluster, RunningBroker owner, String namespace)
            throws Exception {
        String prefix = cluster.storage.createNamespace(owner, namespace, ProductionCluster.Quorums.MIRRORED);
        List<PersistentTopic> topics = new ArrayList<>();
        for (int index = 0; index < TOPICS_OF_A_BROKER; index++) {
            owner.broker().getAdminClient().topics().createSubscription(prefix + index, "sub", MessageId.earliest);
            topics.add(owner.loaded(prefix + index));
        }
        return topics;
    }

    private static void send(PersistentTopic topic, TxnID id) throws Exception {
        MessageMetadata metadata = new MessageMetadata()
                .setProducerName("ends")
                .setSequenceId(id.getLeastSigBits())
                .setPublishTime(System.currentTimeMillis())
                .setTxnidMostBits(id.getMostSigBits())
                .setTxnidLeastBits(id.getLeastSigBits());
        ByteBuf message =
                Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, Unpooled.copyInt(7));
        topic.getTransactionBuffer().appendBufferToTxn(id, 0, message).get(1, TimeUnit.MINUTES);
        message.release();
    }

    private static void erase(ToolCluster cluster, int count) throws Exception {
        long now = System.currentTimeMillis();
        String log = Coordinators.log(COORDINATOR);
        Coordinators.write(
                cluster.broker,
                COORDINATOR,
                count,
                IntStream.rangeClosed(0, count)
                        .mapToObj(number -> ToolData.begin(new TxnId(COORDINATOR, number), now)
                                .toByteArray()));
        cluster.broker
                .getBookKeeperClient()
                .deleteLedger(cluster.broker
                        .getDefaultManagedLedgerFactory()
                        .getManagedLedgerInfo(log)
                        .ledgers
                        .get(0)
                        .ledgerId);
        Coordinators.of(cluster.broker).connect(COORDINATOR).cancel(false);
        cluster.routes.await("stopped", "namespace=pulsar/system", 1);
        RecoveryCases.skip(cluster, "recoveries/" + ToolRoutes.encode(log));
        Coordinators.of(cluster.broker).loadEventually(COORDINATOR);
    }
}
