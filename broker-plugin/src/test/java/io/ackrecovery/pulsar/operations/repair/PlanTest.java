package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.operations.advice.RepairAdvice;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.pulsar.operations.repair.Damage.Compacted;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import io.ackrecovery.pulsaradmin.Printed;
import io.ackrecovery.store.internal.CleanUp;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of docs/development/repair.md, from literal facts. */
class PlanTest {

    private static final Damage TOPIC = topic("t/n", "orders");
    private static final Damage POLICIES = topic("t/n", "__change_events-partition-0");
    private static final Damage SNAPSHOTS = topic("t/n", "__transaction_buffer_snapshot");
    private static final Damage SEGMENTS = topic("t/n", "__transaction_buffer_snapshot_segments");
    private static final Damage OWNERS = topic("pulsar/system", "loadbalancer-service-unit-state");
    private static final Damage COORDINATOR =
            Damage.none(new FoundLog(LogKind.logOfCoordinator(3), Optional.empty(), List.of()));
    private static final Damage LOADED = COORDINATOR.with(Trait.LOADED_AFTER_LOSS, true);
    private static final Damage SUBSCRIPTION = Damage.none(new FoundLog(
            "t/n/persistent/orders-sub__transaction_pending_ack",
            Optional.of(new FoundLog.Subscription(TOPIC.topic(), "sub", TOPIC.managedLedger(), "sub")),
            List.of()));

    /** Ledger 7 has lost the entries 2 and 5 of ten. */
    private static final LedgerLoss HOLES = new LedgerLoss(7, BitSet.valueOf(new long[] {0b100100}), 9, End.SAFE);

    private static final LedgerLoss ALL = new LedgerLoss(7, BitSet.valueOf(new long[] {0b11}), 1, End.SAFE);
    private static final LedgerLoss INTACT = new LedgerLoss(7, new BitSet(), 9, End.SAFE);
    private static final LedgerLoss END = INTACT.withEnd(End.LOST);
    private static final Losses RECORDED = Losses.NONE.withGone(7, HOLES.gone());

    static Damage topic(String namespace, String name) {
        return Damage.none(
                new FoundLog(LogKind.bufferOf(namespace + "/persistent/" + name), Optional.empty(), List.of()));
    }

    private static Damage lost(Damage log, LedgerLoss loss) {
        return log.withLedgers(List.of(loss), Losses.NONE);
    }

    private static Damage compacted(Damage log, LedgerLoss ledger, long upTo) {
        return log.withCompacted(new Compacted(ledger, new LogPosition(7, upTo), false));
    }

    static Stream<Arguments> rows() {
        Compacted unlinked = new Compacted(INTACT, new LogPosition(7, 9), true);
        return Stream.of(
                arguments("nothing", lost(compacted(TOPIC, INTACT, 9), INTACT), "", null),
                arguments("a cut ledger", lost(TOPIC, INTACT.withEnd(End.MAY_BE_CUT)), "", null),
                arguments("messages", lost(TOPIC, HOLES), "LEDGERS LOAD", null),
                arguments("a topic's end", lost(TOPIC, END), "LEDGERS LOAD", null),
                arguments("an earlier repair", TOPIC.withLedgers(List.of(INTACT), RECORDED), "LOAD", null),
                arguments("an interceptor", TOPIC.with(Trait.NEEDS_LAST_ENTRY, true), "LEDGERS LOAD", null),
                arguments("a cursor", TOPIC.withCursor("sub", END), "LEDGERS LOAD", null),
                arguments("a schema", TOPIC.withSchemas(List.of(3L)), "SCHEMAS LOAD", null),
                arguments("compacted messages", lost(compacted(TOPIC, INTACT, 9), HOLES), "LEDGERS LOAD", null),
                arguments("a pointer", TOPIC.withCompacted(unlinked), "LEDGERS LOAD", null),
                arguments("a compacted ledger", compacted(TOPIC, HOLES, 9), "COMPACTED LOAD", null),
                arguments(
                        "that and later messages",
                        lost(compacted(TOPIC, HOLES, 1), HOLES),
                        "LEDGERS COMPACTED LOAD",
                        null),
                arguments(
                        "all of it and messages",
                        lost(compacted(TOPIC, ALL, 9), HOLES),
                        "LEDGERS COMPACTED LOAD",
                        null),
                arguments("a part of both", lost(compacted(TOPIC, HOLES, 2), HOLES), "LEDGERS COMPACTED LOAD", null),
                arguments(
                        "the same again",
                        compacted(TOPIC, HOLES, 2).withLedgers(List.of(INTACT), RECORDED),
                        "COMPACTED LOAD",
                        null),
                arguments(
                        "the same with tiered storage",
                        lost(compacted(TOPIC, HOLES, 2), HOLES).with(Trait.OFFLOADED, true),
                        "LEDGERS LOAD",
                        Unrepaired.COMPACTED),
                arguments(
                        "the same with transactions",
                        lost(compacted(TOPIC, HOLES, 2), HOLES).with(Trait.TRANSACTIONAL, true),
                        "LEDGERS LOAD",
                        Unrepaired.TRANSACTIONS),
                arguments("an unproven pointer", undecided(TOPIC), "LEDGERS", Unrepaired.UNDECIDED),
                arguments("that of snapshots", undecided(lost(SNAPSHOTS, HOLES)), "LEDGERS", Unrepaired.UNDECIDED),
                arguments("a shadow topic", lost(TOPIC, HOLES).with(Trait.SHADOW, true), "", Unrepaired.SHADOW),
                arguments("pending acks", lost(SUBSCRIPTION, HOLES), "LEDGERS LOAD", null),
                arguments("a skipped ledger", lost(COORDINATOR, HOLES).withoutSkipped(Set.of(7L)), "", null),
                arguments("records", lost(COORDINATOR, HOLES), "PROTECT COORDINATORS", null),
                arguments(
                        "records that are given up",
                        COORDINATOR.withLedgers(List.of(INTACT), RECORDED),
                        "PROTECT COORDINATORS",
                        null),
                arguments("records before a load", LOADED, "PROTECT COORDINATORS", null),
                arguments("a coordinator's end", lost(COORDINATOR, END), "PROTECT COORDINATORS", null),
                arguments(
                        "an open ledger with a copy",
                        lost(COORDINATOR, INTACT.withEnd(End.UNRECOVERABLE)),
                        "COORDINATORS",
                        null),
                arguments("snapshots", lost(SNAPSHOTS, HOLES), "LEDGERS SNAPSHOTS LOAD", null),
                arguments("their end", lost(SNAPSHOTS, END), "LEDGERS SNAPSHOTS LOAD", null),
                arguments("their compacted ledger", compacted(SNAPSHOTS, ALL, 9), "SNAPSHOTS LOAD", null),
                arguments("compacted snapshots", lost(compacted(SNAPSHOTS, INTACT, 5), HOLES), "LOAD", null),
                arguments(
                        "compacted segments",
                        lost(compacted(SEGMENTS, INTACT, 5), HOLES),
                        "LEDGERS SNAPSHOTS LOAD",
                        null),
                arguments("policies", lost(POLICIES, HOLES), "LEDGERS COMPACTED LOAD", null),
                arguments(
                        "their pointer",
                        POLICIES.withCompacted(unlinked).with(Trait.EXPIRING, true),
                        "LEDGERS LOAD",
                        null),
                arguments(
                        "policies that keep messages",
                        lost(POLICIES, HOLES).with(Trait.EXPIRING, true),
                        "LEDGERS",
                        Unrepaired.POLICIES),
                arguments("their end", lost(POLICIES, END).with(Trait.EXPIRING, true), "LEDGERS", Unrepaired.POLICIES),
                arguments("their end without expiry", lost(POLICIES, END), "LEDGERS LOAD", null),
                arguments("owners of bundles", lost(OWNERS, HOLES), "", Unrepaired.LOAD_MANAGER),
                arguments("their schema", OWNERS.withSchemas(List.of(3L)), "", Unrepaired.LOAD_MANAGER));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void plansEachKindOfDamage(String name, Damage damage, String stages, Unrepaired left) {
        Plan plan = new Plan(List.of(damage));

        assertThat(plan.steps().stream().map(step -> step.stage().name()).collect(Collectors.joining(" ")))
                .isEqualTo(stages);
        assertThat(plan.unrepaired()).isEqualTo(left == null ? List.of() : List.of(left.describe(damage)));
        assertThat(plan.decisions()).hasSize(left == null || left == Unrepaired.SHADOW ? 0 : 1);
    }

    private static Damage undecided(Damage topic) {
        return topic.withCursor("__compaction", END).with(Trait.UNDECIDED, true);
    }

    static Stream<Damage> unchanged() {
        return Stream.of(
                TOPIC,
                lost(compacted(TOPIC, INTACT, 9), INTACT),
                lost(TOPIC, INTACT.withEnd(End.MAY_BE_CUT)),
                TOPIC.withLedgers(List.of(INTACT), RECORDED),
                lost(compacted(SNAPSHOTS, INTACT, 5), HOLES),
                LOADED,
                undecided(lost(TOPIC, HOLES)),
                undecided(lost(SNAPSHOTS, HOLES)),
                undecided(lost(POLICIES, HOLES)));
    }

    @ParameterizedTest
    @MethodSource("unchanged")
    void noStageChangesALogThatHasLostNothingOrIsUndecided(Damage log) {
        assertThat(Stage.values()).noneMatch(stage -> stage.mayChange(log));
    }

    @Test
    void anUndecidedTopicDoesNotLoadForItsSubscription() {
        Damage neighbour = lost(topic("t/n", "other"), HOLES);
        Plan plan = new Plan(List.of(undecided(TOPIC), lost(SUBSCRIPTION, HOLES), neighbour));

        assertThat(plan.step(Stage.LOAD).logs()).containsExactly(neighbour);
    }

    @Test
    void loadsNoTopicThatMayHaveLostItsRetention() {
        Damage elsewhere = lost(topic("t/other", "orders"), HOLES);
        Plan plan = new Plan(List.of(lost(POLICIES, HOLES).with(Trait.EXPIRING, true), lost(TOPIC, HOLES), elsewhere));

        assertThat(plan.step(Stage.LOAD).logs()).containsExactly(elsewhere);
    }

    @Test
    void aBlockedNamespaceIsOneProblemAndHidesNoOther() {
        Damage elsewhere = lost(topic("t/other", "__transaction_buffer_snapshot"), HOLES);
        Plan plan = new Plan(List.of(
                lost(POLICIES, HOLES).with(Trait.EXPIRING, true),
                lost(SNAPSHOTS, HOLES),
                lost(SEGMENTS, HOLES),
                lost(TOPIC, HOLES),
                elsewhere));

        assertThat(plan.remaining())
                .containsExactly(
                        RepairAdvice.forWaitingNamespace("t/n"),
                        TOPIC + " is still damaged.",
                        elsewhere + " is still damaged.");
    }

    /** The command prints the consequences both in its preview and in its result. */
    @ParameterizedTest
    @CsvFileSource(files = "../tools/operations/src/test/resources/cautions/losses.csv")
    void theConsequencesHaveTheCautionsOfALoss(LogKind kind, String cautions) {
        Damage log = switch (kind) {
            case PENDING_ACKS -> SUBSCRIPTION;
            case TRANSACTION_BUFFER -> TOPIC;
            case COORDINATOR -> COORDINATOR;
        };

        assertThat(Printed.cautions(new Plan(List.of(lost(log, HOLES)))
                        .consequences(CleanUp.UNKNOWN)
                        .toString()))
                .isEqualTo(cautions);
    }

    @Test
    void aNewCompactedLedgerHidesNothingThatIsReadable() {
        assertThat(compacted(TOPIC, HOLES, 9).newHorizon(4)).isEqualTo(new LogPosition(4, -1));
        assertThat(lost(compacted(TOPIC, HOLES, 8), HOLES).newHorizon(4)).isEqualTo(new LogPosition(7, 8));
        assertThat(lost(compacted(SNAPSHOTS, INTACT, 3), HOLES).newHorizon(4)).isEqualTo(new LogPosition(7, 5));
        assertThat(lost(compacted(SNAPSHOTS, HOLES, 8), HOLES).newHorizon(4)).isEqualTo(new LogPosition(7, 8));
    }

    static Stream<Arguments> obstacles() {
        String clients = "Stop the producers and consumers of namespace t/n";
        return Stream.of(
                arguments(lost(TOPIC, HOLES), broker(TOPIC.topic(), 3, ""), null),
                arguments(lost(SUBSCRIPTION, HOLES), broker("", 0, ""), clients),
                arguments(lost(SNAPSHOTS, END), broker("", 0, ""), clients),
                arguments(compacted(TOPIC, HOLES, 9), broker("", 0, ""), clients),
                arguments(TOPIC.withSchemas(List.of(3L)), broker("", 0, ""), clients),
                arguments(lost(SNAPSHOTS, END), broker("", 0, "t/n"), "functionsWorkerEnabled=false"),
                arguments(lost(COORDINATOR, HOLES), broker("", 0, ""), null),
                arguments(lost(COORDINATOR, HOLES), broker(TOPIC.topic(), 0, ""), "topics with transactions"),
                arguments(LOADED, broker(TOPIC.topic(), 0, ""), "topics with transactions"),
                arguments(lost(COORDINATOR, HOLES), broker("", 3, ""), "coordinators [3] end or time out"));
    }

    /** One with clients in the namespace t/n. */
    private static RepairFacts broker(String transactional, long running, String functions) {
        return new RepairFacts(
                List.of(),
                false,
                Map.of("t/n", TOPIC.topic()),
                transactional,
                Set.of(running),
                Set.of(),
                List.of(),
                functions);
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void refusesWhileClientsCouldDoHarm(Damage damage, RepairFacts broker, String expected) {
        assertThat(new Plan(List.of(damage)).obstacles(List.of(broker)))
                .hasSize(expected == null ? 0 : 1)
                .allMatch(obstacle -> obstacle.contains(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "pulsar/managed-ledger, t/n/persistent/deleted, '', false",
        "pulsar/compactedTopic, persistent://t/n/orders, '', false",
        "pulsar/managed-ledger, t/n/segment/orders/0000-ffff-0, t/n, true",
        "pulsar/delayedIndexTopic, persistent://t/n/orders, t/n, true",
        "pulsar/delayedIndexTopic, persistent://t/n2/orders, t/n, false",
        "pulsar/schemaId, t/n/not-persistent, '', true",
        "application, bk-distributed-log, '', true",
        "application, bk-distributed-log, t/n, false"
    })
    void namesLedgersOfOtherKinds(String key, String value, String namespace, boolean isNamed) {
        LedgerMetadata ledger = LedgerMetadataBuilder.from(new FakeLedger(2, 2, 2).ledger())
                .withCustomMetadata(Map.of(key, value.getBytes(StandardCharsets.UTF_8)))
                .build();

        assertThat(OtherLedgers.unknownOwner(ledger, namespace).isPresent()).isEqualTo(isNamed);
    }

    @Test
    void reportsEveryTopicWithUnknownLossesFirst() {
        RepairJournal journal = new RepairJournal(new Operator("test"));
        IntStream.range(0, 1_001)
                .forEach(i -> journal.gaveUp(topic("t/n", "a" + i).log(), HOLES));
        journal.gaveUp(TOPIC.log(), END);
        journal.gaveUp(SNAPSHOTS.log(), INTACT.withEnd(End.UNRECOVERABLE));
        Plan done = new Plan(journal.losses());

        assertThat(RepairReport.byTopic(done))
                .hasSize(1_002)
                .startsWith(new RepairReport.Loss("topic", TOPIC.topic(), 1, 0, 1, 0, 0, 0));
        assertThat(RepairReport.byKind(done))
                .containsExactly(new RepairReport.Loss("topic", "", 1_002, 2_002, 1, 0, 0, 0));
    }
}
