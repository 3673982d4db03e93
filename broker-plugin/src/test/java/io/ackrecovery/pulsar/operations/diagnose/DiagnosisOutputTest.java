package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.metadata.MetadataRequests.Kind.READ;
import static io.ackrecovery.pulsar.metadata.MetadataRequests.Kind.WRITE;
import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.NOW;
import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.logs.LastSteps;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Stalled;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Consumers;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Subscription;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsaradmin.Printed;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code diagnose} prints for each cause. A new cause needs its case here. */
class DiagnosisOutputTest {

    private static final Owner OWNER = Owner.answering("broker-1:8080");
    private static final Consumers READY = new Consumers(1, 1, 0, false, 0, 0);
    private static final Subscription IDLE = new Subscription("billing", true, READY, 0, 0, "", null, false, null);
    private static final String ACKS = "t/n/persistent/orders-billing__transaction_pending_ack";
    private static final String ERROR = "cannot read ledger 52";
    private static final String NO_BOOKIES = BKException.getMessage(BKException.Code.NotEnoughBookiesException);
    private static final CopyFacts COPIES = new CopyFacts(52, new TreeMap<>(Map.of("bk1:3181", Reply.READ_ERROR)));
    private static final BookieFacts SOUND = new BookieFacts(4, List.of(), List.of(), 2);
    private static final BookieFacts WITHOUT_RACKS = new BookieFacts(4, List.of(), List.of(), 2, true);
    private static final BrokerFacts.Stuck STUCK = new BrokerFacts.Stuck(OWNER.broker(), List.of("bk1:3181"));
    private static final long SINCE = NOW - 480_000;
    private static final long DAY = 86_400_000;

    private final FakeSources sources = new FakeSources();

    @ParameterizedTest
    @EnumSource
    void eachCauseHasItsFile(Cause cause) throws IOException {
        JsonNode diagnosis = Json.tree(diagnose(cause));
        String output = Printed.diagnosis(diagnosis);

        assertThat(diagnosis.findValuesAsText("cause")).contains(TermNames.of(cause));
        Printed.assertIsAsInFile(TermNames.of(cause), output);
        assertThat(output).containsSubsequence("\n  Cause: ", "\n  - ", "\n  More: docs/");
        assertThat(Printed.rows(output)).isLessThanOrEqualTo(Printed.ROWS);
    }

    @Test
    void thePulsarClusterNamesTheBlockedSubscription() throws IOException {
        assertPrints("recovery_stopped-in-cluster", inCluster(recovery(ACKS, RecoveryPhase.STOPPED, Problem.LOST)));
    }

    @Test
    void aStuckCallEndsByItself() throws IOException {
        assertPrints("recovery_stopped-stuck-call", loaded(List.of(stuckCall()), List.of()));
    }

    @Test
    void thePulsarClusterKeepsAStuckCallApartFromAnUnknownFailure() throws IOException {
        RecoveryFacts unknown =
                recovery(LogKind.bufferOf("t/n/persistent/orders"), RecoveryPhase.STOPPED, Problem.OTHER);

        Record diagnosis = inCluster(stuckCall(), unknown);

        assertThat(Json.tree(diagnosis).findValuesAsText("endsByItself")).containsExactly("false", "true");
        assertPrints("recovery_stopped-stuck-call-in-cluster", diagnosis);
    }

    @Test
    void aLastStepIsNoSlowReplay() throws IOException {
        RecoveryFacts last = new RecoveryFacts(
                ACKS,
                TOPIC,
                "billing",
                RecoveryPhase.RECOVERING,
                SINCE,
                9L,
                35,
                35,
                null,
                LastSteps.OWNER,
                null,
                false);

        assertThat(Json.tree(inCluster(last)).toString()).doesNotContain("takes long to replay");
        assertPrints("recovering-last-step-in-cluster", inCluster(last));
        assertPrints("recovering-last-step", loaded(List.of(last), List.of()));
    }

    @Test
    void aRefusedLoadNeedsNoRepair() throws IOException {
        String error = BKException.getMessage(BKException.Code.UnauthorizedAccessException);

        assertPrints(
                "load_failing-refused",
                topic(State.NOT_LOADED, List.of(), new TopicDamage(TopicDamage.Kind.LOAD, error, null, NOW)));
    }

    @Test
    void aFullDiskIsNoBookieThatIsDown() throws IOException {
        sources.bookies = new BookieFacts(1, List.of("bk1:3181"), List.of(), 2);
        sources.around = new ClusterFacts(List.of(), new TreeMap<>(), Optional.of(sources.bookies), Optional.of(2));

        assertPrints("storage_unavailable-first-log", loaded(List.of(withoutNewLedger(true)), List.of()));
        assertPrints(
                "storage_unavailable-full-disk-in-cluster", inCluster(withoutNewLedger(true), withoutNewLedger(false)));
        assertThat(Json.tree(sources.diagnoseAsTenant()).toString()).doesNotContain("bk1:3181");
        assertPrints(
                "load_failing-full-disk",
                topic(State.NOT_LOADED, List.of(), new TopicDamage(TopicDamage.Kind.LOAD, NO_BOOKIES, null, NOW)));
    }

    @Test
    void missingRacksAreNoFullDisk() throws IOException {
        around(WITHOUT_RACKS);

        assertPrints("storage_unavailable-racks", loaded(List.of(withoutNewLedger(false)), List.of()));
        assertPrints("load_failing-racks-in-cluster", failingInCluster(NO_BOOKIES));
    }

    @Test
    void soundBookiesGetNoStep() throws IOException {
        around(SOUND);

        assertPrints("storage_unavailable-unknown", recovering(ACKS, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE));
        assertPrints("storage_unavailable-unknown-placement", loaded(List.of(withoutNewLedger(false)), List.of()));
        assertPrints("load_failing-unknown-in-cluster", failingInCluster("the disk of ZooKeeper is full"));
    }

    @Test
    void aBookieOfOtherDataGetsNoStep() {
        RecoveryFacts silent = recovery(ACKS, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE)
                .with(new CopyFacts(52, new TreeMap<>(Map.of("bk1:3181", Reply.NONE))));

        assertThat(sources.bookies.down()).containsExactly("bk2:3181");
        assertThat(Json.tree(loaded(List.of(silent), List.of())).toString())
                .contains("The cause is not known")
                .doesNotContain("Start the bookies", "repair");
    }

    @Test
    void aStuckConnectionNeedsARestart() throws IOException {
        around(SOUND, broker(List.of(), List.of(), null, null).with(STUCK));

        assertPrints("storage_unavailable-stuck", recovering(ACKS, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE));
        assertThat(Json.tree(sources.diagnoseAsTenant()).toString()).doesNotContain("bk1:3181", "restart");
    }

    @Test
    void onlyAnOffloaderMakesTheOffloadPolicySuspect() throws IOException {
        assertPrints("policies_unresolved-in-cluster", inCluster(withoutPolicies("the reader has timed out")));
    }

    private void around(BookieFacts bookies, BrokerFacts... brokers) {
        sources.bookies = bookies;
        sources.around = new ClusterFacts(List.of(brokers), new TreeMap<>(), Optional.of(bookies), Optional.of(2));
    }

    private Record failingInCluster(String error) {
        List<StorageFacts.Symptom> loads = List.of(new StorageFacts.Symptom(TOPIC, error, 1, null));
        return cluster(broker(List.of(), List.of(), null, null)
                .with(new StorageFacts(loads, List.of(), List.of(), List.of(), List.of(), List.of(), 0)));
    }

    private static RecoveryFacts withoutPolicies(String error) {
        return new RecoveryFacts(
                ACKS,
                TOPIC,
                "billing",
                RecoveryPhase.BACKING_OFF,
                SINCE,
                null,
                0,
                0,
                null,
                null,
                new RecoveryFacts.Failure(Problem.UNAVAILABLE, error, null, List.of(), false, null, null, true),
                true);
    }

    @Test
    void smallerQuorumsDoNotHelpWithoutAWritableBookie() throws IOException {
        assertPrints(
                "too_few_bookies-none",
                metadata(new BookieFacts(0, List.of("bk1:3181"), List.of("bk2:3181", "bk3:3181"), 2), 2));
    }

    @Test
    void anExpiredAuthorityNeedsMoreThanANewCertificate() throws IOException {
        BrokerFacts.Certificate authority =
                new BrokerFacts.Certificate(OWNER.broker(), "CN=ack-recovery", NOW - DAY, true);

        assertPrints(
                "certificate_expired-authority",
                cluster(new BrokerFacts(
                        List.of(),
                        List.of(),
                        1,
                        BrokerFacts.Transactions.NONE,
                        List.of(),
                        null,
                        List.of(),
                        null,
                        authority,
                        null,
                        null)));
    }

    @Test
    void theLongestFindingsFitOnAScreen() throws IOException {
        List<String> bookies = List.of("bookie-1.bookies.example:3181", "bookie-2.bookies.example:3181");
        List<String> ledgers = IntStream.range(0, 20)
                .mapToObj(id -> "ledger " + id + " of t/n/persistent/orders")
                .toList();
        List<RecoveryFacts> coordinators = IntStream.range(0, 16)
                .mapToObj(id -> recovery(LogKind.logOfCoordinator(id), RecoveryPhase.STOPPED, Problem.LOST))
                .toList();

        for (Record diagnosis : List.of(
                explain(sources.around.withEarlier(
                        new EmptiedBookies(bookies, bookies.subList(0, 1), 40, 5, ledgers, ledgers, null))),
                cluster(broker(List.of(), List.of(), null, null).with(coordinators, List.of())))) {
            String output = Printed.diagnosis(Json.tree(diagnosis));
            assertThat(Printed.rows(output)).as(output).isLessThanOrEqualTo(40);
        }
    }

    private static RecoveryFacts withoutNewLedger(boolean isFirstLog) {
        return new RecoveryFacts(
                ACKS,
                TOPIC,
                "billing",
                RecoveryPhase.BACKING_OFF,
                SINCE,
                null,
                0,
                0,
                null,
                null,
                new RecoveryFacts.Failure(Problem.UNAVAILABLE, NO_BOOKIES, null, List.of(), false),
                isFirstLog);
    }

    private static void assertPrints(String file, Record diagnosis) throws IOException {
        Printed.assertIsAsInFile(file, Printed.diagnosis(Json.tree(diagnosis)));
    }

    private static RecoveryFacts stuckCall() {
        UnfinishedRecoveries recoveries =
                new UnfinishedRecoveries(InstantSource.fixed(Instant.ofEpochMilli(SINCE)), new LastSteps());
        Throwable late = new ReplayTargetFailed("target did not apply entries within 60 s", null);
        recoveries.phaseChanged(ACKS, null, RecoveryPhase.RECOVERING);
        recoveries.attemptFailed(ACKS, 1, RecoveryPhase.RECOVERING, late, new Verdict.Stop());
        RecoveryStatus status = new RecoveryStatus(
                ACKS, RecoveryPhase.STOPPED, 1, Progress.NONE, List.of(), null, null, null, false, false);
        return recoveries
                .describe(status, new SubscriptionNames.Name(TOPIC, "billing"), 9L, false)
                .orElseThrow();
    }

    private Record inCluster(RecoveryFacts... recoveries) {
        List<RecoveryGroup> groups = RecoveryGroup.merge(Stream.of(recoveries).map(RecoveryGroup::of));
        return cluster(broker(List.of(), List.of(), null, null).with(List.of(), groups));
    }

    private Record diagnose(Cause cause) {
        BrokerFacts quiet = broker(List.of(), List.of(), null, null);
        List<StorageFacts.Symptom> symptom = List.of(new StorageFacts.Symptom(TOPIC, ERROR, 1, COPIES));
        return switch (cause) {
            case OWNER_NOT_EXAMINED -> {
                sources.silent.add(OWNER.broker());
                yield topic(State.LOADED, List.of(IDLE));
            }
            case RECOVERY_STOPPED -> recovering(ACKS, RecoveryPhase.STOPPED, Problem.LOST);
            case LOAD_FAILING -> topic(State.NOT_LOADED, List.of(), damage(TopicDamage.Kind.LOAD, COPIES));
            case FENCED -> {
                List<Subscription> waiting =
                        List.of(new Subscription("billing", true, READY, 9, 9, "", null, false, null));
                sources.put(new TopicFacts(
                        TOPIC,
                        OWNER,
                        State.LOADED,
                        List.of(),
                        List.of(),
                        waiting,
                        List.of(),
                        List.of(),
                        List.of(),
                        true));
                yield sources.diagnose();
            }
            case SHARED_LOG ->
                topic(
                        State.LOADED,
                        List.of(new Subscription(
                                "eu-billing",
                                true,
                                READY,
                                0,
                                0,
                                "",
                                null,
                                false,
                                "subscription billing of topic " + TOPIC + "-eu")));
            case SNAPSHOT_UNAVAILABLE ->
                recovering(
                        LogKind.bufferOf("t/n/persistent/orders"),
                        RecoveryPhase.BACKING_OFF,
                        Problem.SNAPSHOT_UNAVAILABLE);
            case SNAPSHOT_UNREADABLE -> snapshots(null, COPIES);
            case STORAGE_UNAVAILABLE -> recovering(ACKS, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE);
            case RECOVERING -> recovering(ACKS, RecoveryPhase.RECOVERING, null);
            case MESSAGES_LOST -> unreadable(new CursorAdvice.Gap("52:9", "53:0", false, false), null);
            case MESSAGES_UNAVAILABLE -> unreadable(null, COPIES);
            case COMPACTED_UNREADABLE -> topic(State.LOADED, List.of(IDLE), damage(TopicDamage.Kind.COMPACTED, COPIES));
            case SCHEMA_UNREADABLE -> topic(State.LOADED, List.of(IDLE), damage(TopicDamage.Kind.SCHEMA, COPIES));
            case SCHEMA_LOST ->
                topic(State.LOADED, List.of(IDLE), damage(TopicDamage.Kind.SCHEMA, new CopyFacts(52, new TreeMap<>())));
            case TRANSACTION_IN_DOUBT -> twoTransactions(Fact.IN_DOUBT);
            case TRANSACTION_HANGING -> twoTransactions(Fact.NEVER_ASSIGNED);
            case TRANSACTION_ENDING -> twoTransactions(Fact.COMMITTING);
            case COORDINATOR_UNAVAILABLE -> twoTransactions();
            case TRANSACTION_RUNNING -> twoTransactions(Fact.RUNNING);
            case LOADING -> topic(State.LOADING, List.of());
            case CLOSING -> topic(State.CLOSING, List.of());
            case NOT_LOADED -> topic(State.NOT_LOADED, List.of());
            case NO_SUBSCRIPTION -> topic(State.LOADED, List.of());
            case UNACKED_LIMIT -> waiting(new Consumers(1, 0, 1, false, 500, SINCE), null);
            case NO_PERMITS -> waiting(new Consumers(1, 0, 0, false, 0, SINCE), null);
            case NOT_DISPATCHED -> waiting(READY, null);
            case NOT_ACKNOWLEDGED ->
                topic(State.LOADED, List.of(new Subscription("billing", true, READY, 9, 0, "", null, false, null)));
            case NO_CONSUMER -> waiting(new Consumers(0, 0, 0, false, 0, 0), null);
            case LEDGER_MISSING -> {
                sources.put(
                        new TopicFacts(
                                TOPIC,
                                OWNER,
                                State.LOADED,
                                List.of(),
                                List.of(),
                                List.of(IDLE),
                                List.of(),
                                List.of(),
                                List.of(),
                                false,
                                false,
                                null,
                                new MissingLedgerFindings.Missing(
                                        TOPIC,
                                        List.of(52L),
                                        List.of(
                                                "The data in ledger 52 was sent between 2027-01-08T09:13:02Z and 2027-01-08T09:15:41Z."))));
                yield sources.diagnose();
            }
            case SNAPSHOT_DAMAGED ->
                snapshots(
                        new SnapshotDamage(
                                "t/n/persistent/__transaction_buffer_snapshot",
                                SnapshotDamage.Part.LAST_LEDGER,
                                new LedgerLost(
                                        ERROR, new LogGap(new LogPosition(52, 0), new LogPosition(53, 0), 4), null)),
                        null);
            case BROKERS_MISSING ->
                explain(new ClusterFacts(
                        List.of(quiet),
                        new TreeMap<>(Map.of("b:1", "broker b:1 did not answer")),
                        sources.around.bookies(),
                        Optional.of(2)));
            case BOOKIES_DOWN -> metadata(new BookieFacts(2, List.of(), List.of("bk1:3181"), 2), 2);
            case BOOKIES_EMPTIED ->
                explain(sources.around.with(new EmptiedBookies(
                        List.of("bk1:3181"), List.of("bk1:3181"), 3, 0, List.of(), List.of(), null)));
            case TOO_FEW_BOOKIES -> metadata(new BookieFacts(1, List.of("bk1:3181"), List.of(), 2), 2);
            case TOO_FEW_RACKS -> metadata(WITHOUT_RACKS, 2);
            case METADATA_AWAITED ->
                cluster(stalled(new Stalled(new Request(READ, "/ack-recovery/kept-open/3"), 20_000, null, false)));
            case METADATA_NOT_STORED ->
                cluster(stalled(new Stalled(
                        new Request(WRITE, "/ack-recovery/used-ledgers/3"),
                        90_000,
                        "MetadataStoreException: NoAuth",
                        true)));
            case CONNECTION_STUCK -> cluster(quiet.with(STUCK));
            case POLICIES_UNRESOLVED ->
                loaded(List.of(withoutPolicies("No offloader found for driver 's3'")), List.of());
            case COORDINATORS_NOT_INITIALISED -> metadata(new BookieFacts(2, List.of(), List.of(), 2), 0);
            case COORDINATOR_STOPPED ->
                cluster(quiet.with(
                        List.of(recovery(LogKind.logOfCoordinator(0), RecoveryPhase.STOPPED, Problem.LOST)),
                        List.of()));
            case COORDINATOR_RECOVERING ->
                cluster(quiet.with(
                        List.of(recovery(LogKind.logOfCoordinator(0), RecoveryPhase.RECOVERING, null)), List.of()));
            case COORDINATOR_FULL -> cluster(broker(List.of(), List.of(new BrokerFacts.Full(0, 100, 100)), null, null));
            case SNAPSHOT_SKIPPED ->
                cluster(quiet.with(
                        new StorageFacts(List.of(), symptom, List.of(), List.of(), List.of(), List.of(), 0)));
            case LEDGERS_UNREADABLE ->
                cluster(quiet.with(
                        new StorageFacts(List.of(), List.of(), symptom, List.of(), List.of(), List.of(), 0)));
            case GUARDS_BYPASSED -> cluster(broker(List.of("late-ack"), List.of(), null, null));
            case CERTIFICATE_EXPIRED ->
                cluster(
                        broker(List.of(), List.of(), null, NOW - DAY),
                        broker(List.of(), List.of(), "broker-2:8080", null));
            case OUTSIDE_CLUSTER -> cluster(broker(List.of(), List.of(), OWNER.broker(), NOW + 31 * DAY));
            case CERTIFICATE_EXPIRING -> cluster(broker(List.of(), List.of(), null, NOW + 29 * DAY));
        };
    }

    private Record topic(State state, List<Subscription> subscriptions, TopicDamage... damage) {
        sources.put(new TopicFacts(
                TOPIC,
                OWNER,
                state,
                List.of(),
                List.of(),
                subscriptions,
                List.of(),
                List.of(),
                List.of(damage),
                false));
        return sources.diagnose();
    }

    private Record loaded(List<RecoveryFacts> recoveries, List<Hold> holds) {
        sources.put(new TopicFacts(
                TOPIC, OWNER, State.LOADED, recoveries, holds, List.of(IDLE), List.of(), List.of(), List.of(), false));
        return sources.diagnose();
    }

    private static TopicDamage damage(TopicDamage.Kind kind, CopyFacts copies) {
        return new TopicDamage(kind, ERROR, copies, NOW);
    }

    private Record snapshots(SnapshotDamage damage, CopyFacts copies) {
        sources.snapshots =
                CompletableFuture.completedFuture(Optional.of(new LedgerChecks.Snapshots(ERROR, damage, copies)));
        return topic(State.LOADED, List.of(IDLE));
    }

    private Record waiting(Consumers consumers, TopicFacts.Unreadable entry) {
        return topic(State.LOADED, List.of(new Subscription("billing", true, consumers, 9, 9, "", entry, false, null)));
    }

    private Record unreadable(CursorAdvice.Gap gap, CopyFacts copies) {
        return waiting(
                READY,
                new TopicFacts.Unreadable(
                        52,
                        0,
                        gap != null,
                        ERROR,
                        List.of(),
                        0,
                        CursorAdvice.Role.SUBSCRIPTION,
                        false,
                        gap,
                        copies,
                        null,
                        false,
                        gap == null ? null : CursorAdvice.Skip.POSSIBLE));
    }

    private Record twoTransactions(Fact... coordinator) {
        List<Hold> holds = List.of(
                new Hold(new TxnId(0, 900), TOPIC, null, "52:0", 100, SINCE, false, false),
                new Hold(new TxnId(0, 901), TOPIC, null, "52:1", 99, SINCE + 1000, false, false));
        holds.forEach(hold -> sources.known.add(
                new TransactionLookup.Known(hold.transaction(), Set.of(coordinator), null, null, List.of())));
        return loaded(List.of(), holds);
    }

    private Record recovering(String log, RecoveryPhase phase, Problem problem) {
        return loaded(List.of(recovery(log, phase, problem)), List.of());
    }

    private static RecoveryFacts recovery(String log, RecoveryPhase phase, Problem problem) {
        return new RecoveryFacts(
                log,
                TOPIC,
                log.equals(ACKS) ? "billing" : null,
                phase,
                SINCE,
                9L,
                20,
                35,
                null,
                null,
                problem == null
                        ? null
                        : new RecoveryFacts.Failure(problem, ERROR, 52L, List.of(), problem == Problem.LOST),
                false);
    }

    private static BrokerFacts broker(List<String> bypassed, List<BrokerFacts.Full> full, String outside, Long expiry) {
        return new BrokerFacts(
                List.of(),
                List.of(),
                1,
                BrokerFacts.Transactions.NONE,
                bypassed,
                null,
                full,
                outside,
                expiry == null ? null : new BrokerFacts.Certificate(OWNER.broker(), "CN=node1", expiry, false),
                null,
                null);
    }

    /** Passes through JSON, like the answer of another broker. */
    private static BrokerFacts stalled(Stalled... requests) {
        MetadataFacts metadata =
                MetadataFacts.of(OWNER.broker(), List.of(requests)).orElseThrow();
        BrokerFacts facts = new BrokerFacts(
                List.of(),
                List.of(),
                1,
                BrokerFacts.Transactions.NONE,
                List.of(),
                null,
                List.of(),
                null,
                null,
                null,
                metadata);
        return Json.read(Json.tree(facts), BrokerFacts.class).orElseThrow();
    }

    private Record cluster(BrokerFacts... brokers) {
        return explain(new ClusterFacts(List.of(brokers), new TreeMap<>(), sources.around.bookies(), Optional.of(2)));
    }

    private static Record metadata(BookieFacts bookies, int coordinators) {
        return explain(new ClusterFacts(List.of(), new TreeMap<>(), Optional.of(bookies), Optional.of(coordinators)));
    }

    private static Record explain(ClusterFacts facts) {
        return new ClusterExplainer(facts, NOW).explain();
    }
}
