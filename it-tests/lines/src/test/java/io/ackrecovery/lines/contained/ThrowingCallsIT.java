package io.ackrecovery.lines.contained;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Records the calls into Pulsar during a load, housekeeping and an unload, and then lets each throw once. The property
 * {@code ackrecovery.it.points} is a pattern that selects them, such as {@code .} for all. Without it, a few are tried.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("I17")
@Tag("slow")
class ThrowingCallsIT {

    private static final String SELECTED = System.getProperty("ackrecovery.it.points");
    private static final long SEED = Long.getLong("ackrecovery.it.points.seed", 1);
    private static final int SEEDED_POINTS = 4;
    private static final String PUBLISHES_BUFFER = "PersistentTopic.updateLastDispatchablePosition";

    /** What the log's actor asks in each round of housekeeping. */
    private static final String CHECKS_LOG = "ManagedLedgerImpl.getState";

    private static final Map<LogOwner.Kind, Set<PulsarTap.Point>> POINTS = new EnumMap<>(LogOwner.Kind.class);

    @AutoClose
    private static PulsarTap tap;

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker ours;

    @BeforeAll
    static void recordCalls() throws Exception {
        tap = new PulsarTap();
        cluster = new BrokerCluster();
        ours = cluster.run(BrokerCluster.OURS, LogOwner::configure);
        for (LogOwner.Kind kind : LogOwner.Kind.values()) {
            Set<PulsarTap.Point> points = new ConcurrentSkipListSet<>(Comparator.comparing(PulsarTap.Point::toString));
            runLifeOf(kind, points::add);
            assertThat(points).hasSizeGreaterThan(20);
            POINTS.put(kind, points);
        }
    }

    @AfterAll
    static void noActorHasTakenALock() throws Exception {
        ours.close();
        assertThat(tap.calledByActors())
                .isNotEmpty()
                .filteredOn(LockingMethods::locks)
                .isEmpty();
    }

    static Stream<Arguments> points() {
        return POINTS.keySet().stream()
                .flatMap(kind -> select(POINTS.get(kind)).map(point -> Arguments.of(kind, point)));
    }

    private static Stream<PulsarTap.Point> select(Set<PulsarTap.Point> all) {
        if (SELECTED != null) {
            return all.stream()
                    .filter(point ->
                            Pattern.compile(SELECTED).matcher(point.toString()).find());
        }
        // By a hash, so that a call that only some runs make does not change the choice.
        return all.stream()
                .sorted(Comparator.comparingLong(
                        point -> new SplittableRandom(SEED + point.toString().hashCode()).nextLong()))
                .limit(SEEDED_POINTS);
    }

    @ParameterizedTest
    @MethodSource("points")
    void aLogSurvivesOneException(LogOwner.Kind kind, PulsarTap.Point point) throws Exception {
        Assumptions.assumeTrue(throwOnce(kind, point::equals), "this call depends on a race, and was not made");
    }

    @Test
    void aTopicDeliversAfterItsBufferHasThrown() throws Exception {
        assertThat(throwOnce(LogOwner.Kind.TOPIC, point -> point.method().equals(PUBLISHES_BUFFER)))
                .isTrue();
    }

    @Test
    void aSubscriptionThatAlwaysThrowsStopsInsteadOfReloadingItsTopicForever() throws Exception {
        LogOwner topic = LogOwner.Kind.TOPIC.write(ours);
        tap.listen(String.valueOf(topic.id), point -> {
            if (point.method().endsWith(".replayComplete")) {
                throw new NoSuchMethodError("thrown on purpose");
            }
        });
        topic.connect();

        RecoveryResource recovery = new RecoveryResource(ours, topic.logs().get(1));
        assertThat(recovery.await("stopped").path("lastCause").asText()).contains("thrown on purpose");
        assertThat(recovery.diagnosis().toString())
                .contains("each load of log", "report a bug")
                .doesNotContain("managedLedgerPassword");

        tap.stopListening();
        assertThat(topic.load()).isTrue();
        topic.use();
        topic.useAgainAndRemove();
    }

    @Test
    void aCoordinatorThatHasThrownLoadsWithoutAClient() throws Exception {
        LogOwner coordinator = LogOwner.Kind.COORDINATOR.write(ours);
        AtomicBoolean hasThrown = new AtomicBoolean();
        tap.listen(String.valueOf(coordinator.id), point -> {
            if (point.method().endsWith(".replayComplete") && !hasThrown.getAndSet(true)) {
                throw new IllegalStateException("thrown on purpose");
            }
        });

        coordinator.connect();

        Pause.until(() -> coordinator.ready().isPresent());
        assertThat(hasThrown).isTrue();
        coordinator.use();
        coordinator.useAgainAndRemove();
    }

    /** Returns whether such a call was made. */
    private static boolean throwOnce(LogOwner.Kind kind, Predicate<PulsarTap.Point> where) throws Exception {
        AtomicBoolean hasThrown = new AtomicBoolean();
        runLifeOf(kind, call -> {
            if (where.test(call) && !hasThrown.getAndSet(true)) {
                throw new IllegalStateException("thrown on purpose");
            }
        });
        return hasThrown.get();
    }

    private static void runLifeOf(LogOwner.Kind kind, Consumer<PulsarTap.Point> onCall) throws Exception {
        LogOwner owner = kind.write(ours);
        AtomicInteger checks = new AtomicInteger();
        tap.listen(String.valueOf(owner.id), call -> {
            checks.addAndGet(call.method().equals(CHECKS_LOG) ? 1 : 0);
            onCall.accept(call);
        });
        try {
            owner.load();
            Object loaded = owner.ready().orElseThrow();
            checks.set(0);
            Pause.until(() -> checks.get() >= 3);
            owner.use();
            assertThat(owner.ready().orElseThrow())
                    .as("a working log is not reloaded")
                    .isSameAs(loaded);
            owner.unload();
        } finally {
            tap.stopListening();
        }
        owner.load();
        owner.useAgainAndRemove();
    }
}
