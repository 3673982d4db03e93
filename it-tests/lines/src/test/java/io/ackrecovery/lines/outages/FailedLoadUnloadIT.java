package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker.Steps;
import io.ackrecovery.lines.fixtures.FaultScene;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.versioning.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An unload ends a load that retries or has stopped, even if the bundle returns to the same broker at once. No backoff ends here. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class FailedLoadUnloadIT {

    private static final CompletableFuture<Void> ANSWERED = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<Void> FAILED = CompletableFuture.failedFuture(new Exception("outage"));

    @AutoClose
    private static FaultScene scene;

    enum Kind {
        COORDINATOR,
        SUBSCRIPTION,
        TOPIC
    }

    @BeforeAll
    static void start() throws Exception {
        scene = new FaultScene(BrokerCluster.OURS, conf -> {
            conf.getProperties().put("ackRecoverySupervisorBackoffMin", "1h");
            conf.getProperties().put("ackRecoverySupervisorBackoffMax", "1h");
            // Otherwise a check could happen to find the bundle without an owner.
            conf.getProperties().put("ackRecoveryBrokerWatchInterval", "2s");
        });
    }

    @AfterEach
    void reset() throws Exception {
        scene.unloadBundles();
        scene.reset();
    }

    @ParameterizedTest
    @EnumSource
    void aLoadThatIsRetrying(Kind kind) throws Exception {
        WrittenLog log = writeAndReopen(kind);
        long ledger = last(log.ledgers());
        scene.broker().tap().gate(any -> ANSWERED, each -> each == ledger ? FAILED : ANSWERED);

        assertFreshStart(log, false, () -> scene.broker().tap().gate(any -> ANSWERED, any -> ANSWERED));
    }

    @ParameterizedTest
    @EnumSource
    void aLoadThatHasStopped(Kind kind) throws Exception {
        WrittenLog log = writeAndReopen(kind);
        long ledger = last(log.ledgers());
        LedgerManager ledgers = scene.broker().broker().getBookKeeperClient().getLedgerManager();
        LedgerMetadata metadata = ledgers.readLedgerMetadata(ledger).get().getValue();
        ledgers.removeLedgerMetadata(ledger, Version.ANY).get();

        assertFreshStart(
                log, true, () -> ledgers.createLedgerMetadata(ledger, metadata).get());
    }

    /** Afterwards the log opens without the ledgers that hold its entries. */
    private static WrittenLog writeAndReopen(Kind kind) throws Exception {
        WrittenLog log = switch (kind) {
            case COORDINATOR -> WrittenLog.ofCoordinator(scene);
            case SUBSCRIPTION -> WrittenLog.ofSubscription(scene);
            case TOPIC -> WrittenLog.ofTopic(scene);
        };
        scene.unloadBundles();
        Pause.until(log.ask().isServed());
        return log;
    }

    private static long last(List<Long> ledgers) {
        return ledgers.get(ledgers.size() - 1);
    }

    private static void assertFreshStart(WrittenLog log, boolean stops, Steps heal) throws Exception {
        scene.unloadBundles();
        WaitingLog waiting = log.ask();
        RecoveryResource recovery = new RecoveryResource(scene.broker(), waiting.name());
        try {
            recovery.await("backing_off");
            if (stops) {
                // A further attempt must confirm the loss.
                recovery.retry();
                recovery.await("stopped");
            }
        } finally {
            heal.run();
        }

        scene.unloadBundles();

        Pause.until(waiting.isServed());
        assertThat(recovery.awaitRecovered().get("attempts").asInt()).isOne();
        waiting.verify().run();
    }
}
