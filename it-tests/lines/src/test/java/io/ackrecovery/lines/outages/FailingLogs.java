package io.ackrecovery.lines.outages;

import static io.ackrecovery.lines.fixtures.FaultScene.copies;

import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.lines.fixtures.FaultScene;
import io.ackrecovery.lines.fixtures.LogRequests;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A full disk keeps a coordinator and many subscriptions from loading. The operator lowers the quorums only for the coordinator and one
 * subscription, so the other logs keep failing. Blocking.
 */
final class FailingLogs {

    static final Remedy ROW = new Remedy(
            "full disk with 100 other failing logs, smaller quorums for two",
            scene -> new FailingLogs(scene, 100).fail(),
            FailingLogs::lowerQuorums);

    private final FaultScene scene;
    private final int count;
    private final WrittenLog subscription;
    private final WrittenLog coordinator;
    private final String crowdedTopic;
    private final ManySubscriptions others;

    /** Writes the logs, and fills the disk. A policy of their own lets the topics load, so that their logs are needed. */
    FailingLogs(FaultScene scene, int count) throws Exception {
        this.scene = scene;
        this.count = count;
        subscription = WrittenLog.ofSubscription(scene);
        coordinator = WrittenLog.ofCoordinator(scene);
        crowdedTopic = scene.newTopic();
        others = new ManySubscriptions(scene.broker(), crowdedTopic, count, 2);
        for (String topic : List.of(subscription.topic(), crowdedTopic)) {
            scene.setCopies(topic, 1);
            scene.broker().unload(topic);
        }
        scene.setPersistence(copies(2));
        scene.fillDisk();
        scene.unloadCoordinator();
    }

    /** Returns the coordinator and the subscription, once every log has failed. These two have then failed most often. */
    List<WaitingLog> fail() throws Exception {
        List<WaitingLog> waiting = List.of(coordinator.ask(), subscription.ask());
        for (WaitingLog log : waiting) {
            Pause.until(() -> !log.isServed().call() && log.attempts().getAsInt() > 2);
        }
        int before = opensOfOthers();
        others.load();
        scene.afterwards(others::unload);
        Pause.until(() -> opensOfOthers() - before >= count);
        return waiting;
    }

    /** How often the broker has tried to open the other logs. */
    int opensOfOthers() {
        return IntStream.range(0, count)
                .map(i -> scene.requests().count(SubscriptionLogs.name(crowdedTopic, "sub-" + i), LogRequests.OPEN))
                .sum();
    }

    static void lowerQuorums(FaultScene scene) throws Exception {
        lowerQuorums(scene, scene.namespaces().get(1));
        lowerQuorums(scene, FaultScene.SYSTEM);
    }

    private static void lowerQuorums(FaultScene scene, String namespace) throws Exception {
        scene.admin().namespaces().setPersistence(namespace, copies(1));
    }
}
