package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.FakeSources.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.diagnose.Diagnosis.Finding;
import io.ackrecovery.admin.diagnose.Diagnosis.Step;
import io.ackrecovery.admin.hanging.HangingReport.NotKnown;
import io.ackrecovery.admin.internal.ClusterDiagnosis;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Held;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Transactions;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the scripted answers of brokers explain. They pass through JSON, as between brokers. */
class ClusterExplainerTest {

    private static final Transactions QUIET = new Transactions(1, true, Sample.NONE, Sample.NONE, List.of());

    private final Gathered gathered = new Gathered(new TreeMap<>(), new TreeMap<>());
    private Optional<BookieFacts> bookies = Optional.of(new BookieFacts(3, List.of(), List.of(), 2));
    private Optional<Integer> coordinators = Optional.of(2);

    @Test
    void aHealthyClusterGetsAFewLines() {
        add(QUIET, Stream.of());
        add(QUIET, Stream.of());

        assertThat(explain().findings()).isEmpty();
        assertThat(explain().incomplete()).isEmpty();
        assertThat(explain().checked())
                .hasSize(4)
                .contains("Examined 2 brokers with 2000 recoveries.")
                .anyMatch(line -> line.contains("2 of 2 are loaded"));
    }

    @Test
    void aBrokerThatSendsNoCautionsIsMissing() {
        add(QUIET, Stream.of());
        gathered.answers().values().forEach(answer -> ((ObjectNode) answer.get("transactions")).remove("cautions"));

        assertThat(explain().findings()).extracting(Finding::cause).contains("brokers_missing");
        assertThat(Json.tree(explain()).toString()).contains("finish the upgrade");
    }

    @Test
    void healthyBrokersAndRecoveriesChangeOnlyTheNumbers() {
        add(QUIET, Stream.of(recovery(0, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE)));
        add(QUIET, Stream.of());
        String few = Json.tree(explain()).toString().replaceAll("[0-9]+", "N");

        IntStream.range(2, 100).forEach(broker -> add(QUIET, Stream.of()));

        assertThat(explain().checked()).contains("Examined 100 brokers with 100000 recoveries.");
        assertThat(Json.tree(explain()).toString().replaceAll("[0-9]+", "N")).isEqualTo(few);
    }

    @Test
    void aWaitForTieredStorageIsNotBlamedOnOneBucket() {
        add(
                QUIET,
                Stream.of("bookie:1", "tiered-storage/b")
                        .map(storage -> new RecoveryFacts(
                                "t/n/persistent/o-s__transaction_pending_ack",
                                "persistent://t/n/o",
                                "s",
                                RecoveryPhase.RECOVERING,
                                NOW,
                                null,
                                0,
                                0,
                                null,
                                storage,
                                null,
                                false)));

        assertThat(explain().findings())
                .extracting(finding -> Json.tree(finding).toString())
                .noneMatch(text -> text.contains("0 of 0"))
                .satisfiesExactly(
                        bookie -> assertThat(bookie).contains("waits for bookie:1", "Wait."),
                        bucket -> assertThat(bucket)
                                .contains("tiered-storage/b", "check every bucket")
                                .doesNotContain("Wait."));
    }

    @Test
    void logsBehindOneBookieAreOneFinding() {
        bookies = Optional.of(new BookieFacts(2, List.of(), List.of("down:1"), 2));
        for (int broker = 0; broker < 5; broker++) {
            add(
                    QUIET,
                    IntStream.range(100 * broker, 100 * broker + 100)
                            .mapToObj(number -> recovery(number, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE)));
        }

        assertThat(explain().findings())
                .extracting(Finding::cause)
                .containsExactly("bookies_down", "storage_unavailable");
        Finding found = explain().findings().get(1);
        assertThat(found.count()).isEqualTo(500);
        assertThat(found.topics()).hasSize(3);
        assertThat(found.details()).contains("And 497 more.").anyMatch(line -> line.contains("data: down:1 (down), "));
        // Each sentence is there twice: in its released field, and as a paragraph.
        assertThat(Json.bytes(explain()).length).isLessThan(2 * 3500);
    }

    @Test
    void theWorstComesFirst() {
        gathered.missing().put("b:9", "broker b:9 did not answer");
        bookies = Optional.of(new BookieFacts(1, List.of("full:1"), List.of("down:1"), 2));
        Sample hanging = new Sample(List.of(new Held("(0,1)", "persistent://t/n/a", NOW - 60_000)), false);
        Sample old = new Sample(List.of(new Held("(0,2)", "persistent://t/n/b", NOW - 600_000)), true);
        add(
                new Transactions(0, true, hanging, old, List.of(new NotKnown(1, 4, "it is not loaded"))),
                Stream.of(
                        recovery(1, RecoveryPhase.RECOVERING, null),
                        recovery(2, RecoveryPhase.OPENING, Problem.UNAVAILABLE),
                        recovery(3, RecoveryPhase.STOPPED, Problem.LOST),
                        coordinator(0, RecoveryPhase.BACKING_OFF, Problem.UNAVAILABLE),
                        coordinator(1, RecoveryPhase.STOPPED, Problem.LOST)));
        add(new Transactions(0, true, hanging, Sample.NONE, List.of()), Stream.of());

        assertThat(explain().findings())
                .allMatch(found -> !found.steps().isEmpty() && found.scope().equals("cluster"))
                .extracting(
                        found -> found.cause() + ": " + found.details().get(0).substring("Cause: ".length()))
                .containsExactly(
                        "brokers_missing: 1 of 3 brokers cannot be examined.",
                        "bookies_down: 1 of 3 bookies is down.",
                        "too_few_bookies: A new ledger needs 2 writable bookies, but 1 is left.",
                        "coordinator_stopped: 1 transaction coordinator has stopped: entries of the log are lost.",
                        "coordinator_recovering: 1 transaction coordinator keeps retrying: the storage is unavailable.",
                        "recovery_stopped: 1 recovery has stopped: entries of the log are lost.",
                        "storage_unavailable: 1 recovery keeps retrying: the storage is unavailable.",
                        "recovering: 1 recovery takes long to replay its log.",
                        "transaction_hanging: 1 transaction hangs.",
                        "coordinator_unavailable: 1 coordinator gives no answer about old open transactions.",
                        "transaction_running: At least 1 long transaction may hold back its topics.");
        assertThat(explain().incomplete()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(Problem.class)
    void theStepsComeFromTheTable(Problem problem) {
        bookies = Optional.of(new BookieFacts(2, List.of(), List.of("down:1"), 2));
        RecoveryFacts stopped = coordinator(0, RecoveryPhase.STOPPED, problem);
        add(QUIET, Stream.of(stopped));

        assertThat(explain().findings().get(1).steps())
                .extracting(Step::text)
                .filteredOn(text -> !text.contains("the inputs"))
                .isEqualTo(FailureAdvice.of(
                                problem,
                                Advice.Log.of(stopped.log(), null, null),
                                new FailureAdvice.Known(false, true, 7L, BookieAdvice.Disks.KNOWN, CleanUp.UNKNOWN))
                        .steps()
                        .stream()
                        .map(step -> step.equals(BookieAdvice.REPAIR) ? BookieAdvice.toRepair(List.of("down:1")) : step)
                        .map(Advice.Step::text)
                        .toList());
    }

    @Test
    void whatIsNotKnownDoesNotLookHealthy() {
        gathered.answers().put("b:1", Json.tree(Map.of("other", "format")));
        add(Transactions.NONE, Stream.of());
        bookies = Optional.empty();
        coordinators = Optional.empty();

        assertThat(explain().findings()).extracting(Finding::cause).containsExactly("brokers_missing");
        assertThat(explain().incomplete()).hasSize(3);
        assertThat(explain().checked())
                .anyMatch(line -> line.startsWith("Not checked: hanging transactions on 1 broker"));
    }

    @Test
    void omissionsBeyondTheExamplesAreCounted() {
        StorageFacts storage = new StorageFacts(
                        List.of(), List.of(), List.of(), List.of(), List.of(), List.of("a", "b"), 0)
                .without(List.of("c", "d", "e"));
        gathered.answers()
                .put(
                        "b:1",
                        Json.tree(new BrokerFacts(List.of(), List.of(), 0, QUIET, List.of(), List.of()).with(storage)));

        assertThat(explain().incomplete()).hasSize(4).endsWith("Not examined: 2 more such checks.");
    }

    @Test
    void oneEmptiedBookieIsStoppedAndDecommissioned() {
        List<String> one = List.of("a;b");
        Finding refilling = explain(new EmptiedBookies(one, List.of(), 3, 0, List.of(), List.of(), null))
                .findings()
                .get(0);
        Finding formatted = explain(new EmptiedBookies(one, one, 3, 0, List.of(), List.of("orders"), null))
                .findings()
                .get(0);

        assertThat(refilling.toString())
                .contains("bookies_emptied", "Stop a;b", "decommissionbookie -bookieid 'a;b'")
                .doesNotContain("may have been cut", "repair");
        assertThat(formatted.toString())
                .contains("Stop a;b", "may have been cut", "orders", "decommissionbookie -bookieid 'a;b'")
                .doesNotContain("repair");
    }

    @Test
    void anAllClearSaysThatTheLedgersAreASample() {
        ClusterDiagnosis diagnosis = explain(EmptiedBookies.NONE);
        assertThat(diagnosis.checked().toString()).contains("ledgers beyond a sample");
        assertThat(diagnosis.incomplete()).isEmpty();
    }

    @Test
    void anUnfinishedSearchForEmptiedBookiesIsNoAllClear() {
        assertThat(explain(EmptiedBookies.notExamined("slow")).incomplete())
                .containsExactly("Not examined: whether bookies have come back empty: slow.");
    }

    @Test
    void aStoreThatCannotShowEmptiedBookiesIsNamedButFailsNoScript() {
        ClusterDiagnosis diagnosis = explain(EmptiedBookies.PROTECTION_OFF);

        assertThat(diagnosis.checked())
                .anyMatch(line -> line.startsWith("Not checked: ") && line.contains("protection is off"));
        assertThat(diagnosis.incomplete()).isEmpty();
    }

    @Test
    void cursorsBeyondTheSampleAreNamedButFailNoScript() {
        BrokerFacts quiet = new BrokerFacts(List.of(), List.of(), 0, QUIET, List.of(), List.of());
        StorageFacts storage = new StorageFacts(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), 5);
        gathered.answers().put("a:0", Json.tree(quiet.with(storage)));
        gathered.answers().put("a:1", Json.tree(quiet.with(storage.without(List.of()))));
        gathered.answers().put("a:2", Json.tree(quiet.with(storage)));

        assertThat(explain().checked())
                .contains("Not checked: 15 cursors that stand still, beyond the sample of each broker.");
        assertThat(explain().incomplete()).isEmpty();
    }

    @Test
    void withoutASearchAnEarlierResultIsShownAsSuchUntilItExpires() {
        AtomicLong nanos = new AtomicLong();
        RecentSearch recent = new RecentSearch(nanos::get);
        Supplier<ClusterDiagnosis> poll = () -> new ClusterExplainer(
                        ClusterFacts.of(gathered, bookies, coordinators).withEarlier(recent.findings()), NOW)
                .explain();
        EmptiedBookies found = new EmptiedBookies(List.of("a"), List.of("a"), 3, 0, List.of(), List.of(), "slow");
        assertThat(explain(recent.keep(found)).toString()).doesNotContain("earlier search", "Not checked: whether");

        nanos.set(TimeUnit.SECONDS.toNanos(599));
        assertThat(poll.get().findings().toString()).contains("bookies_emptied", "earlier search");
        assertThat(poll.get().incomplete()).isEmpty();

        nanos.set(TimeUnit.SECONDS.toNanos(600));
        assertThat(poll.get().findings()).isEmpty();
        assertThat(poll.get().checked()).anyMatch(line -> line.startsWith("Not checked: whether bookies"));
    }

    private ClusterDiagnosis explain() {
        return explain(EmptiedBookies.NONE);
    }

    private ClusterDiagnosis explain(EmptiedBookies emptied) {
        return new ClusterExplainer(
                        ClusterFacts.of(gathered, bookies, coordinators).with(emptied), NOW)
                .explain();
    }

    private void add(Transactions transactions, Stream<RecoveryFacts> recoveries) {
        List<RecoveryFacts> all = recoveries.toList();
        List<RecoveryFacts> ofCoordinators =
                all.stream().filter(each -> each.subscription() == null).toList();
        List<RecoveryGroup> groups = RecoveryGroup.merge(
                all.stream().filter(each -> !ofCoordinators.contains(each)).map(RecoveryGroup::of));
        gathered.answers()
                .put(
                        "a:" + gathered.answers().size(),
                        Json.tree(new BrokerFacts(ofCoordinators, groups, 1000, transactions, List.of(), List.of())));
    }

    private static RecoveryFacts recovery(int number, RecoveryPhase phase, Problem problem) {
        return new RecoveryFacts(
                "t/n/persistent/o" + number + "-s__transaction_pending_ack",
                "persistent://t/n/o" + number,
                "s",
                phase,
                NOW,
                null,
                1,
                2,
                null,
                null,
                failure(problem, "other:" + number % 20),
                false);
    }

    private static RecoveryFacts coordinator(int id, RecoveryPhase phase, Problem problem) {
        return new RecoveryFacts(
                LogKind.logOfCoordinator(id),
                Investigation.COORDINATORS + "-partition-" + id,
                null,
                phase,
                NOW,
                null,
                1,
                2,
                null,
                null,
                failure(problem, "other:0"),
                false);
    }

    private static RecoveryFacts.Failure failure(Problem problem, String secondBookie) {
        return problem == null
                ? null
                : new RecoveryFacts.Failure(problem, "cannot read ledger 7", 7L, List.of("down:1", secondBookie), true);
    }
}
