package io.ackrecovery.lines.outages;

import static io.ackrecovery.lines.fixtures.FaultScene.FULL_BOOKIE;
import static io.ackrecovery.lines.fixtures.FaultScene.SOUND_BOOKIE;
import static io.ackrecovery.lines.fixtures.FaultScene.copies;

import io.ackrecovery.lines.fixtures.FaultScene;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.common.policies.data.BookieAffinityGroupData;
import org.apache.pulsar.common.policies.data.BookieInfo;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;

/** The rows of {@link RemediesIT} about bookies. They include each step of {@code NewLedgerAdvice}, which {@code diagnose} prints for a full disk. */
final class BookieRemedies {

    static final List<Remedy> ALL = List.of(
            new Remedy("full disk, free space", BookieRemedies::fullDisk, FaultScene::freeDisk),
            new Remedy("full disk, add bookie", BookieRemedies::fullDisk, FaultScene::addBookie),
            new Remedy(
                    "full disk, smaller quorums", BookieRemedies::fullDisk, scene -> scene.setPersistence(copies(1))),
            new Remedy("full disk, smaller quorums and an unload", BookieRemedies::fullDiskAtLoad, scene -> {
                scene.setPersistence(copies(1));
                scene.unloadBundles();
            }),
            new Remedy("full disk, only the topic has large quorums", BookieRemedies::largeTopicQuorums, Remedy.NONE),
            new Remedy(
                    "full affinity group, other group",
                    BookieRemedies::fullGroup,
                    scene -> useGroupOf(scene, SOUND_BOOKIE)),
            new Remedy(
                    "cursor on a dead bookie, forced recovery",
                    BookieRemedies::deadCursors,
                    scene -> scene.turnOn(
                            "managedLedgerForceRecovery", ServiceConfiguration::isManagedLedgerForceRecovery)));

    private BookieRemedies() {}

    static List<WaitingLog> fullDisk(FaultScene scene) throws Exception {
        return fullDisk(scene, List.of(WrittenLog.ofFirstAcknowledgement(scene)));
    }

    /** An unload would fail a first acknowledgement. */
    static List<WaitingLog> fullDiskAtLoad(FaultScene scene) throws Exception {
        return fullDisk(scene, List.of());
    }

    /** Each namespace needs both bookies. A policy of their own lets the topics load, so that their logs are needed. */
    private static List<WaitingLog> fullDisk(FaultScene scene, List<WrittenLog> toCreate) throws Exception {
        WrittenLog subscription = WrittenLog.ofSubscription(scene);
        WrittenLog topic = WrittenLog.ofTopic(scene);
        WrittenLog coordinator = WrittenLog.ofCoordinator(scene);
        scene.setCopies(subscription.topic(), 1);
        scene.setCopies(topic.topic(), 1);
        scene.broker().unload(subscription.topic());
        scene.broker().unload(topic.topic());
        scene.setPersistence(copies(2));
        scene.fillDisk();
        scene.broker().unload(WrittenLog.snapshotsOf(topic.topic()));

        List<WaitingLog> waiting = new ArrayList<>();
        for (WrittenLog log : toCreate) {
            waiting.add(log.ask());
        }
        scene.unloadCoordinator();
        waiting.addAll(List.of(coordinator.ask(), subscription.ask(), topic.ask()));
        return waiting;
    }

    /** The first attempt creates the log's metadata. From then on, the log has the policy of its namespace. */
    private static List<WaitingLog> largeTopicQuorums(FaultScene scene) throws Exception {
        WrittenLog log = WrittenLog.ofFirstAcknowledgement(scene);
        scene.setCopies(log.topic(), 2);
        scene.fillDisk();
        return List.of(log.ask());
    }

    /** A topic has no group of its own, so none would load. */
    private static List<WaitingLog> fullGroup(FaultScene scene) throws Exception {
        WrittenLog subscription = WrittenLog.ofFirstAcknowledgement(scene);
        WrittenLog coordinator = WrittenLog.ofCoordinator(scene);
        for (int bookie : List.of(SOUND_BOOKIE, FULL_BOOKIE)) {
            BookieInfo rack = BookieInfo.builder().rack("rack").build();
            scene.admin().bookies().updateBookieRackInfo(scene.bookieId(bookie), "group-" + bookie, rack);
        }
        scene.fillDisk();
        useGroupOf(scene, FULL_BOOKIE);
        scene.afterwards(() -> scene.admin().namespaces().deleteBookieAffinityGroup(FaultScene.SYSTEM));

        WaitingLog first = subscription.ask();
        scene.unloadCoordinator();
        return List.of(coordinator.ask(), first);
    }

    private static void useGroupOf(FaultScene scene, int bookie) throws Exception {
        BookieAffinityGroupData group = BookieAffinityGroupData.builder()
                .bookkeeperAffinityGroupPrimary("group-" + bookie)
                .build();
        for (String namespace : scene.namespaces()) {
            scene.admin().namespaces().setBookieAffinityGroup(namespace, group);
        }
    }

    /** The replay of a topic uses no cursor. */
    private static List<WaitingLog> deadCursors(FaultScene scene) throws Exception {
        WrittenLog subscription = WrittenLog.ofSubscription(scene);
        WrittenLog coordinator = WrittenLog.ofCoordinator(scene);
        scene.broker().unload(subscription.topic());
        scene.unloadCoordinator();
        moveToDeadBookie(scene, subscription, MLPendingAckStore.getTransactionPendingAckStoreCursorName());
        moveToDeadBookie(scene, coordinator, MLTransactionLogImpl.TRANSACTION_SUBSCRIPTION_NAME);
        return List.of(coordinator.ask(), subscription.ask());
    }

    /** As after a crash of its broker, the cursor's metadata names a ledger. Each read of that ledger fails. */
    private static void moveToDeadBookie(FaultScene scene, WrittenLog log, String cursor) throws Exception {
        LedgerHandle handle =
                scene.broker().broker().getBookKeeperClient().createLedger(1, 1, DigestType.CRC32C, new byte[0]);
        handle.addEntry(new byte[1]);
        handle.close();
        long ledger = handle.getId();
        scene.broker().tap().failReads(ledger, Integer.MAX_VALUE);

        MetadataStore metadata = scene.broker().broker().getLocalMetadataStore();
        String path = "/managed-ledgers/" + log.name() + "/" + cursor;
        ByteArrayOutputStream info = new ByteArrayOutputStream();
        info.write(metadata.get(path).get(15, TimeUnit.SECONDS).orElseThrow().getValue());
        // The lines have different classes for this message. The ledger is its field 1, whose last value counts.
        info.write(new byte[] {1 << 3, (byte) (ledger | 0x80), (byte) (ledger >> 7)});
        metadata.put(path, info.toByteArray(), Optional.empty()).get(15, TimeUnit.SECONDS);
    }
}
