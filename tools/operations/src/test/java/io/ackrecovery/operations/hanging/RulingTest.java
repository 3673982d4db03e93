package io.ackrecovery.operations.hanging;

import static io.ackrecovery.operations.hanging.Fact.ABORTING;
import static io.ackrecovery.operations.hanging.Fact.ACKS_LATE;
import static io.ackrecovery.operations.hanging.Fact.ACKS_OPEN;
import static io.ackrecovery.operations.hanging.Fact.COMMITTING;
import static io.ackrecovery.operations.hanging.Fact.COMMIT_MARKER;
import static io.ackrecovery.operations.hanging.Fact.ERASED;
import static io.ackrecovery.operations.hanging.Fact.FORGOTTEN;
import static io.ackrecovery.operations.hanging.Fact.LOSS_ACCEPTED;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_ABORTED;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_LATE;
import static io.ackrecovery.operations.hanging.Fact.MESSAGES_OPEN;
import static io.ackrecovery.operations.hanging.Fact.NEVER_ASSIGNED;
import static io.ackrecovery.operations.hanging.Fact.OPERATOR_ABORT;
import static io.ackrecovery.operations.hanging.Fact.RUNNING;
import static io.ackrecovery.operations.hanging.Fact.SEARCHED_ALL;
import static io.ackrecovery.operations.hanging.Fact.TERMINATED;
import static io.ackrecovery.operations.hanging.Fact.TIMED_OUT;
import static io.ackrecovery.store.internal.Decision.ABORT;
import static io.ackrecovery.store.internal.Decision.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class RulingTest {

    private static final TxnId ID = new TxnId(0, 7);

    /** The first row whose facts are all present gives the outcome, and the only decision that is allowed. */
    private static final List<List<String>> TABLE = """
            running                          | undecided | none
            committing messages_aborted      | conflict  | commit
            committing                       | commit    | commit
            aborting commit_marker           | conflict  | abort
            aborting                         | abort     | abort
            commit_marker messages_aborted   | conflict  | commit
            commit_marker operator_abort     | conflict  | commit
            commit_marker                    | commit    | commit
            operator_commit messages_aborted | conflict  | commit
            operator_commit                  | commit    | commit
            operator_abort                   | abort     | abort
            timed_out                        | abort     | abort
            erased messages_aborted messages_open | undecided | none
            messages_aborted                 | abort     | abort
            erased acks_aborted messages_open | undecided | none
            erased acks_aborted acks_open    | undecided | none
            acks_aborted                     | abort     | abort
                                             | undecided | none
            """.lines()
            .map(row -> Stream.of(row.split("\\|")).map(String::strip).toList())
            .toList();

    static Set<Fact> coordinators() {
        return EnumSet.range(RUNNING, NEVER_ASSIGNED);
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void everyCombinationHasTheOutcomeOfTheTable(Fact coordinator) {
        Map<Set<Fact>, String> rows = new LinkedHashMap<>();
        TABLE.forEach(row -> rows.put(parse(row.get(0)), row.get(1) + " " + row.get(2)));

        assertAlways(
                Set.of(coordinator),
                (facts, ruling) -> rows.get(rows.keySet().stream()
                                .filter(facts::containsAll)
                                .findFirst()
                                .orElseThrow())
                        .equals(ruling.outcome() + " "
                                + ruling.decision().map(Decision::toString).orElse("none")));
    }

    @Test
    void nothingEndsWhileTheCoordinatorMayBeRunningIt() {
        for (Set<Fact> coordinator : List.of(Set.of(RUNNING), Set.of(RUNNING, FORGOTTEN), Set.<Fact>of())) {
            assertAlways(coordinator, (facts, ruling) -> !allows(ruling, COMMIT) && !allows(ruling, ABORT));
        }
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void noCombinationRisksAMessageWithoutTheFlag(Fact coordinator) {
        boolean needsNoSearch = Set.of(COMMITTING, ABORTING, TIMED_OUT).contains(coordinator);
        assertAlways(Set.of(coordinator), (facts, ruling) -> {
            boolean isComplete = needsNoSearch || facts.contains(SEARCHED_ALL);
            boolean acknowledges = allows(ruling, COMMIT) && ruling.end(COMMIT).acknowledgements() == COMMIT;
            boolean losesInput =
                    acknowledges && !Collections.disjoint(facts, Set.of(ACKS_LATE, MESSAGES_ABORTED, TERMINATED));
            boolean risksInput = acknowledges && facts.contains(ACKS_OPEN) && !isComplete;
            boolean risksResult = allows(ruling, ABORT)
                    && (facts.contains(COMMIT_MARKER)
                            || (facts.contains(MESSAGES_OPEN) && !isComplete && !facts.contains(OPERATOR_ABORT)));
            boolean risksAborted = allows(ruling, COMMIT)
                    && facts.contains(MESSAGES_OPEN)
                    && !isComplete
                    && Collections.disjoint(facts, Set.of(COMMIT_MARKER, Fact.OPERATOR_COMMIT));
            return !losesInput && (facts.contains(LOSS_ACCEPTED) || !(risksInput || risksResult || risksAborted));
        });
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void afterASearchExactlyThePrintedCommandsAreAllowed(Fact coordinator) {
        assertAlways(Set.of(coordinator, SEARCHED_ALL), (facts, ruling) -> {
            String printed = commands(facts).toString();
            boolean hasNoSafeEnd = coordinator == RUNNING || (coordinator == ABORTING && facts.contains(COMMIT_MARKER));
            return !printed.contains("--accept-loss")
                    && (hasNoSafeEnd
                            || facts.contains(LOSS_ACCEPTED)
                            || Stream.of(Decision.values())
                                    .allMatch(end -> allows(ruling, end) == printed.contains("--" + end)));
        });
    }

    /** The stored report of an earlier audit has an erased transaction as forgotten, with lost entries. */
    @Test
    void theCommandsDoNotDependOnWhatOnlyABrokerSees() {
        assertAlways(
                Set.of(),
                (facts, ruling) -> commands(Fact.union(facts, Set.of(ERASED)))
                        .equals(commands(Fact.union(facts, Set.of(FORGOTTEN, Fact.ENTRIES_LOST)))));
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void aLossIsStatedAndChangesOnlyTheWeightOfAnAbortMarker(Fact coordinator) {
        assertAlways(Set.of(coordinator), (facts, intact) -> {
            Ruling lost = Ruling.of(Fact.union(facts, Set.of(Fact.ENTRIES_LOST)));
            boolean isAsExpected = lost.doubtsAbort()
                    ? lost.decision().isEmpty()
                            && (!facts.contains(SEARCHED_ALL) || (allows(lost, COMMIT) && allows(lost, ABORT)))
                    : lost.end(COMMIT).acknowledgements() == intact.end(COMMIT).acknowledgements()
                            && ends(end -> allows(lost, end)).equals(ends(end -> allows(intact, end)));
            return isAsExpected && EndAdvice.of(lost).unexamined().orElseThrow().contains("has lost entries");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "committing operator_abort",
        "committing acks_aborted",
        "aborting operator_commit",
        "timed_out commit_marker",
        "forgotten commit_marker acks_aborted",
        "forgotten operator_commit acks_aborted"
    })
    void theReasonNamesAFactAgainstTheDecision(String facts) {
        assertThat(Ruling.of(parse(facts)).evidence()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "forgotten messages_late, true",
        "forgotten messages_late operator_commit, true",
        "forgotten messages_late scalable_unknown, true",
        "erased messages_late, true",
        "forgotten messages_open searched_all, true",
        "forgotten messages_open operator_commit, false",
        "forgotten messages_open entries_lost, false",
        "forgotten never_assigned messages_open, false",
        "erased messages_open, false",
        "in_doubt messages_open, false",
        "committing messages_late, false",
        "forgotten messages_late scalable_committed, false",
        "forgotten acks_late, false"
    })
    void aCommitMarkerDoesNotConfirmMessagesThatMayBeForeign(String names, boolean mayBeReused) {
        Set<Fact> facts = parse(names + " commit_marker");
        Ruling ruling = Ruling.of(facts);

        assertThat(commands(facts)).singleElement().matches(command -> command.contains("--yes") != mayBeReused);
        assertThat(commands(facts)).allMatch(command -> command.contains(" --commit"));
        assertThat(List.of(
                        EndAdvice.of(ruling).effectWithCautions(COMMIT),
                        EndAdvice.of(ruling).effectWithCautions(ABORT),
                        EndAdvice.of(ruling).warning().orElse("")))
                .allMatch(text -> (text.contains("uncommitted") && text.contains("would hide")) == mayBeReused);
        // Another log can have the abort of the scalable transaction with this id.
        assertThat(ends(end -> allows(ruling, end))).isEqualTo(names.contains("scalable_unknown") ? "" : "commit");
        assertThat(ends(end -> allows(ruling.afterSearch(), end))).isEqualTo("commit");
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void aProvenEndIsTheOnlyOneAllowedAndEveryOverruledRefusalHasACost(Fact coordinator) {
        assertAlways(
                Set.of(coordinator),
                (facts, ruling) -> facts.contains(LOSS_ACCEPTED)
                        || Stream.of(Decision.values())
                                .allMatch(end -> (ruling.proven().orElse(end) == end || !allows(ruling, end))
                                        && (allows(ruling, end)
                                                || allows(ruling.acceptingLoss(), end)
                                                        == EndAdvice.of(ruling)
                                                                .costOfAcceptingLoss(end)
                                                                .isPresent())));
    }

    @Test
    void aConflictListsEachFactByItself() {
        assertThat(Ruling.of(parse("forgotten commit_marker acks_aborted messages_aborted"))
                        .evidence())
                .containsExactly(
                        "a topic or subscription has recorded its commit",
                        "a topic has recorded its abort, and hides its messages",
                        "a subscription has recorded an abort, and delivers the acknowledged messages again");
    }

    @ParameterizedTest
    @CsvSource({
        "committing acks_open, COMMIT",
        "in_doubt acks_open searched_all, COMMIT",
        "erased acks_open messages_open searched_all, COMMIT",
        "erased acks_open searched_all, ABORT",
        "erased acks_open commit_marker searched_all, COMMIT",
        "erased acks_open commit_marker operator_commit searched_all, COMMIT",
        "erased acks_open commit_marker entries_lost searched_all, COMMIT",
        "erased acks_open operator_commit searched_all, ABORT",
        "erased acks_open commit_marker acks_late searched_all, ABORT",
        "erased acks_open commit_marker messages_late searched_all, ABORT",
        "erased acks_open commit_marker acks_aborted searched_all, ABORT",
        "erased acks_open commit_marker messages_aborted searched_all, ABORT",
        "erased acks_open commit_marker operator_abort searched_all, ABORT",
        "erased acks_open commit_marker terminated searched_all, ABORT",
        "forgotten messages_open messages_aborted loss_accepted, ABORT",
        "erased acks_open searched_all loss_accepted, COMMIT",
        "forgotten acks_open commit_marker searched_all, ABORT",
        "forgotten acks_open commit_marker loss_accepted, COMMIT",
        "forgotten acks_late commit_marker loss_accepted, ABORT",
        "never_assigned scalable_committed acks_open searched_all, COMMIT",
        "never_assigned scalable_committed acks_open messages_aborted searched_all, ABORT",
        "never_assigned scalable_unknown acks_open searched_all, ABORT",
        "forgotten scalable_committed acks_open searched_all, ABORT"
    })
    void aCommitAppliesOnlyAcknowledgementsThatHaveTheirResults(String facts, Decision acknowledgements) {
        Ruling.End commit = Ruling.of(parse(facts)).end(COMMIT);

        assertThat(commit.refusal()).isEmpty();
        assertThat(commit.acknowledgements()).isEqualTo(acknowledgements);
    }

    /** Each tool prints the explanation, the effect or the warning. */
    @ParameterizedTest
    @MethodSource("coordinators")
    void aCommitDoesWhatWasPrintedWhateverItsSearchFinds(Fact coordinator) {
        assertAlways(Set.of(coordinator), (facts, ruling) -> {
            if (!ruling.offers(COMMIT) || coordinator == RUNNING) {
                return true;
            }
            Set<Decision> possible = seenByTheCommand(facts)
                    .filter(all -> all.contains(ACKS_OPEN) || all.contains(ACKS_LATE))
                    .map(all -> Ruling.of(all).end(COMMIT).acknowledgements())
                    .collect(Collectors.toSet());
            EndAdvice advice = EndAdvice.of(ruling);
            String effect = advice.effectWithCautions(COMMIT).split(" Caution| Lasting| The coordinator's", -1)[0];
            boolean promisesRelease = effect.contains("release") && !effect.contains("unless");
            boolean announcesRelease = effect.contains("release")
                    && !effect.contains("applies")
                    && advice.warning().orElse("").contains(effect);
            return advice.explanation().toString().contains(effect)
                    && (announcesRelease || !possible.contains(ABORT))
                    && !(promisesRelease && possible.contains(COMMIT));
        });
    }

    /** A command without a complete search may run one, which can find anything that a log records. */
    private static Stream<Set<Fact>> seenByTheCommand(Set<Fact> printed) {
        if (printed.contains(SEARCHED_ALL)) {
            return Stream.of(printed);
        }
        return Stream.concat(
                Stream.of(printed),
                EnumSet.range(COMMIT_MARKER, TERMINATED).stream()
                        .map(found -> Fact.union(printed, EnumSet.of(SEARCHED_ALL, ACKS_OPEN, found))));
    }

    @ParameterizedTest
    @CsvSource({
        "erased acks_open, 'come again, unless the search'",
        "erased acks_open commit_marker, 'take effect, unless'",
        "erased acks_open commit_marker searched_all, and then applies its acknowledgements",
        "erased acks_open searched_all, 'come again, because no result'",
        "forgotten messages_open, releases any acknowledgement"
    })
    void theEffectNamesWhatHappensIfTheSearchFindsNothingMore(String facts, String words) {
        assertThat(EndAdvice.of(Ruling.of(parse(facts))).effect(COMMIT)).contains(words);
    }

    @Test
    void aMissingCoordinatorChangesOnlyTheAdvice() {
        assertAlways(Set.of(NEVER_ASSIGNED), (facts, existing) -> {
            Set<Fact> without = Fact.union(facts, Set.of(Fact.NO_COORDINATOR));
            Ruling missing = Ruling.of(without);
            return commands(without).equals(commands(facts))
                    && Stream.of(Decision.values())
                            .allMatch(end -> missing.end(end)
                                            .refusal()
                                            .equals(existing.end(end).refusal())
                                    && !EndAdvice.of(missing)
                                            .effectWithCautions(end)
                                            .contains("jumps"))
                    && !EndAdvice.of(missing).explanation().toString().contains("jumps");
        });
    }

    @Test
    void anIdThatSeemsUnassignedNeedsASearch() {
        Ruling unsearched = Ruling.of(parse("never_assigned messages_open acks_open"));
        Ruling ruling = unsearched.afterSearch();

        assertThat(unsearched.needsSearch()).isTrue();
        assertThat(ends(end -> allows(unsearched, end))).isEmpty();
        assertThat(ruling.end(ABORT).refusal()).isEmpty();
        assertThat(ruling.end(ABORT).isBinding()).isTrue();
        assertThat(ruling.end(COMMIT).acknowledgements()).isEqualTo(ABORT);
        assertThat(allows(Ruling.of(parse("never_assigned messages_open operator_commit")), ABORT))
                .isFalse();
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void aFailedSearchAllowsNothingMoreAndIsNotAdvisedAgain(Fact coordinator) {
        assertAlways(Set.of(coordinator, Fact.SEARCH_FAILED), (facts, ruling) -> {
            Set<Fact> before = EnumSet.copyOf(facts);
            before.remove(Fact.SEARCH_FAILED);
            return Stream.of(Decision.values())
                    .allMatch(end -> allows(ruling, end) == allows(Ruling.of(before), end)
                            && !ruling.end(end).refusal().orElse("").contains("add --search"));
        });
    }

    static Set<Fact> scalableRecords() {
        return EnumSet.range(Fact.SCALABLE_COMMITTED, Fact.SCALABLE_UNKNOWN);
    }

    @ParameterizedTest
    @MethodSource("coordinators")
    void noEndAgainstAScalableRecordIsOfferedOrAllowedWithoutTheFlag(Fact coordinator) {
        Map.of(
                        Fact.SCALABLE_COMMITTED,
                        Set.of(ABORT),
                        Fact.SCALABLE_ABORTED,
                        Set.of(COMMIT),
                        Fact.SCALABLE_OPEN,
                        Set.of(COMMIT, ABORT))
                .forEach((record, against) -> assertAlways(
                        Set.of(coordinator, record),
                        (facts, ruling) -> against.stream()
                                .noneMatch(end -> ruling.offers(end)
                                        || ruling.decision().equals(Optional.of(end))
                                        || (allows(ruling, end) && !facts.contains(LOSS_ACCEPTED)))));
    }

    @ParameterizedTest
    @MethodSource("scalableRecords")
    void aSecondTransactionWithTheIdAllowsNothingMoreWithoutTheFlag(Fact record) {
        for (Fact coordinator : EnumSet.range(RUNNING, FORGOTTEN)) {
            assertAlways(Set.of(coordinator), (facts, alone) -> {
                Ruling shared = Ruling.of(Fact.union(facts, Set.of(record)));
                return facts.contains(LOSS_ACCEPTED)
                        || Stream.of(Decision.values()).allMatch(end -> allows(alone, end) || !allows(shared, end));
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "never_assigned scalable_committed, commit, commit, commit",
        "never_assigned scalable_committed scalable_open scalable_unknown, commit, commit, commit",
        "never_assigned scalable_committed messages_aborted, conflict, commit, commit",
        "never_assigned scalable_aborted, abort, abort, abort",
        "never_assigned scalable_open, undecided, '', commit abort",
        "never_assigned scalable_unknown, undecided, commit abort, commit abort",
        "never_assigned scalable_unknown commit_marker, commit, commit, commit",
        "forgotten scalable_committed, undecided, commit, commit abort",
        "forgotten scalable_committed commit_marker, commit, commit, commit",
        "forgotten scalable_aborted commit_marker, undecided, '', commit abort",
        "forgotten scalable_unknown commit_marker, undecided, commit, commit abort",
        "forgotten scalable_unknown operator_commit, commit, commit, commit",
        "aborting scalable_committed, undecided, '', abort",
        "committing scalable_unknown, commit, commit, commit"
    })
    void aScalableRecordDecidesOnlyAnIdThatIsItsOwn(String facts, String outcome, String offered, String withTheFlag) {
        Ruling ruling = Ruling.of(parse(facts + " messages_open"));
        Ruling accepted = Ruling.of(parse(facts + " messages_open loss_accepted"));

        assertThat(ruling.outcome()).hasToString(outcome);
        assertThat(ends(ruling::offers)).isEqualTo(offered);
        assertThat(ends(end -> allows(accepted, end))).isEqualTo(withTheFlag);
    }

    private static String ends(Predicate<Decision> condition) {
        return Stream.of(Decision.values())
                .filter(condition)
                .map(Decision::toString)
                .collect(Collectors.joining(" "));
    }

    @Test
    void anAbortWithoutASearchBindsNoOtherParticipant() {
        assertThat(Ruling.of(parse("forgotten acks_open")).end(ABORT).isBinding())
                .isFalse();
        assertThat(Ruling.of(parse("forgotten acks_open searched_all"))
                        .end(ABORT)
                        .isBinding())
                .isTrue();
    }

    @Test
    void theOrderOfRecordsAndMarkersShowsWhatIsLate() {
        Trace open = Trace.NONE.withRecord();

        assertThat(open.inSubscription()).containsOnly(ACKS_OPEN);
        assertThat(open.withMarker(COMMIT).inSubscription()).containsOnly(COMMIT_MARKER);
        assertThat(open.withMarker(COMMIT).withRecord().inSubscription()).containsOnly(COMMIT_MARKER, ACKS_LATE);
        assertThat(open.withMarker(COMMIT).withRecord().inTopic(false)).containsOnly(COMMIT_MARKER, MESSAGES_LATE);
        assertThat(open.withMarker(ABORT).withRecord().inTopic(false)).containsOnly(MESSAGES_ABORTED);
    }

    /** With each subset of the facts that are not about a coordinator or lost entries. */
    private static void assertAlways(Set<Fact> given, BiPredicate<Set<Fact>, Ruling> holds) {
        List<Fact> others = Stream.of(Fact.values())
                .filter(fact ->
                        !coordinators().contains(fact) && !scalableRecords().contains(fact) && !given.contains(fact))
                .filter(fact -> fact != Fact.ENTRIES_LOST
                        && fact != Fact.NO_COORDINATOR
                        && fact != Fact.KEPT_OPEN
                        && !fact.isHint())
                .toList();
        assertThat(IntStream.range(0, 1 << others.size())
                        .mapToObj(subset -> Fact.union(
                                given,
                                BitSet.valueOf(new long[] {subset}).stream()
                                        .mapToObj(others::get)
                                        .toList()))
                        .filter(facts -> !holds.test(facts, Ruling.of(facts)))
                        .findFirst())
                .as("counterexample")
                .isEmpty();
    }

    private static boolean allows(Ruling ruling, Decision decision) {
        return ruling.end(decision).refusal().isEmpty();
    }

    private static List<String> commands(Set<Fact> facts) {
        return Ruling.of(facts).commands(ID, List.of(), false);
    }

    private static Set<Fact> parse(String names) {
        return Stream.of(names.split(" "))
                .filter(name -> !name.isEmpty())
                .map(name -> Fact.named(name).orElseThrow())
                .collect(Collectors.toSet());
    }
}
