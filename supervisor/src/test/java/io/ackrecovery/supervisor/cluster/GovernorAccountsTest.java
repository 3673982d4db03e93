package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GovernorAccountsTest {
    private static final Duration TERM = Duration.ofSeconds(10);
    private static final Duration AFTERMATH = Duration.ofSeconds(70);

    /** Many recent failures. */
    private static final NodeReport.Outcomes OUTAGE = new NodeReport.Outcomes(20);

    private final GovernorSettings settings = TestSettings.governor(
            "max-attempts = 50, max-retries-per-second = 100, fallback-permits = 1, lease-term = 10s, attempt-limit = 60s");
    private final GovernorHarness governor = new GovernorHarness(settings, "a", "b", "c");

    @Test
    void permitsAreSharedEqually() {
        governor.expireAllLeases();
        reportAll(0, 1000);
        assertThat(governor.round())
                .containsEntry("a", 17)
                .containsEntry("b", 17)
                .containsEntry("c", 16);
    }

    @Test
    void unneededPermitsGoToOtherNodes() {
        governor.expireAllLeases();
        governor.report("a", 0, 0);
        governor.report("b", 0, 4);
        governor.report("c", 0, 1000);
        assertThat(governor.round()).containsEntry("a", 1).containsEntry("b", 4).containsEntry("c", 45);
    }

    @Test
    void retryStartsAreLeasedInProportionToPermits() {
        governor.expireAllLeases();
        governor.report("a", 0, 0);
        governor.report("b", 0, 4);
        governor.report("c", 0, 1000);
        assertThat(governor.nextLeases().stream()
                        .mapToDouble(NodeLease::retriesPerSecond)
                        .sum())
                .isEqualTo(100);
    }

    @Test
    void retriesHaveSeparatePermits() {
        governor.expireAllLeases();
        governor.report("a", 0, 0, 0, 1000, GovernorHarness.FINE);
        governor.report("b", 0, 1000, 0, 0, GovernorHarness.FINE);
        governor.report("c", 0, 0, 0, 0, GovernorHarness.FINE);
        assertThat(governor.nextLeases())
                .extracting(NodeLease::node, NodeLease::permits, NodeLease::retries)
                .containsExactly(tuple("a", 1, 48), tuple("b", 48, 1), tuple("c", 1, 1));
    }

    @ParameterizedTest
    @EnumSource(PermitKind.class)
    void failuresDoNotLowerTheLeases(PermitKind kind) {
        governor.expireAllLeases();
        failAll();
        assertThat(governor.round(kind))
                .containsEntry("a", 17)
                .containsEntry("b", 17)
                .containsEntry("c", 16);
    }

    @Test
    void newGovernorLeasesAllPermitsOnceEveryMemberHasConfirmed() {
        reportAll(0, 1000);
        assertThat(governor.round().values()).containsOnly(1);
        governor.report("a", 1, 1000);
        governor.report("b", 1, 1000);
        assertThat(governor.round().values()).containsOnly(1);
        governor.report("c", 1, 1000);
        assertThat(governor.round().values().stream().mapToInt(i -> i).sum()).isEqualTo(50);
    }

    @Test
    void leaseIsNeverBelowTheFallback() {
        Set<String> all = new HashSet<>(Set.of("a", "b", "c"));
        IntStream.range(0, 50).forEach(i -> all.add("lost" + i));
        governor.accounts.members(all, governor.now());
        governor.accounts.members(Set.of("a", "b", "c"), governor.now());
        governor.expireAllLeases();
        reportAll(0, 1000);
        assertThat(governor.round().values()).containsExactly(1, 1, 1);
    }

    @Test
    void newGovernorWaitsForTheLeasesOfDepartedNodes() {
        governor.accounts.members(Set.of("a", "b", "c", "left"), governor.now());
        governor.accounts.members(Set.of("a", "b", "c"), governor.now());
        reportAll(0, 1000);
        assertThat(governor.round().values()).containsOnly(1);
        governor.advance(TERM.minusMillis(1));
        reportAll(0, 1000);
        assertThat(governor.round().values()).containsOnly(1);
        governor.advance(Duration.ofMillis(1));
        reportAll(1, 1000);
        assertThat(governor.round().values().stream().mapToInt(i -> i).sum()).isEqualTo(49);
    }

    @Test
    void newGovernorKeepsThePermitsOfEachNode() {
        governor.expireAllLeases();
        reportAll(0, 1000);
        governor.round();
        governor.replaceGovernor();
        governor.accounts.members(Set.of("a", "b", "c"), governor.now());
        governor.report("b", 17, 1000);
        governor.report("c", 17, 1000);
        assertThat(governor.round()).containsEntry("b", 17).containsEntry("c", 17);
    }

    @Test
    void permitsBecomeFreeOnceTheNodeConfirmsALowerLease() {
        governor.expireAllLeases();
        governor.report("a", 0, 1000);
        governor.report("b", 0, 0);
        governor.report("c", 0, 0);
        assertThat(governor.round()).containsEntry("a", 48);
        governor.report("a", 48, 1000);
        governor.report("b", 0, 1000);
        assertThat(governor.round()).containsEntry("a", 25).containsEntry("b", 1);
        governor.report("a", 30, 1000);
        governor.report("b", 1, 1000);
        assertThat(governor.round()).containsEntry("b", 19);
        governor.report("a", 25, 1000);
        governor.report("b", 19, 1000);
        assertThat(governor.round()).containsEntry("b", 24);
    }

    @Test
    void unconfirmedLeaseCountsUntilItsAttemptsHaveEnded() {
        governor.expireAllLeases();
        governor.report("a", 0, 1000);
        governor.report("b", 0, 0);
        governor.report("c", 0, 0);
        governor.nextLeases();
        governor.advance(AFTERMATH.minusMillis(1));
        governor.report("b", 0, 1000);
        governor.report("c", 0, 0);
        assertThat(governor.round()).containsEntry("b", 1);
        governor.advance(Duration.ofMillis(1));
        governor.report("b", 0, 1000);
        governor.report("c", 0, 0);
        assertThat(governor.round()).containsEntry("b", 48);
    }

    @Test
    void lateReportIsIgnored() {
        governor.expireAllLeases();
        NodeReport early = governor.report("a", 0, 0);
        governor.report("a", 40, 0);
        governor.accounts.onReport(early, governor.now());
        assertThat(governor.accounts.committed(PermitKind.FIRST, governor.now()))
                .isEqualTo(42);
    }

    @Test
    void leasesNothingWithoutReportsFromAMajority() {
        governor.expireAllLeases();
        governor.report("a", 0, 1000);
        assertThat(governor.round()).isEmpty();
        governor.report("b", 0, 0);
        assertThat(governor.round()).isNotEmpty();
    }

    @Test
    void fallbackOfADepartedNodeStaysReserved() {
        governor.expireAllLeases();
        reportAll(0, 1000);
        governor.round();
        governor.accounts.members(Set.of("a", "b"), governor.now());
        governor.advance(AFTERMATH);
        governor.report("a", 16, 1000);
        governor.report("b", 17, 1000);
        assertThat(governor.round()).containsEntry("a", 24).containsEntry("b", 25);
        governor.advance(settings.rememberFor());
        governor.report("a", 24, 1000);
        governor.report("b", 25, 1000);
        governor.round();
        assertThat(governor.accounts.committed(PermitKind.FIRST, governor.now()))
                .isEqualTo(50);
    }

    @Test
    void newGovernorLearnsOfLostNodesFromReports() {
        governor.expireAllLeases();
        NodeReport report = governor.report("a", 0, 1000);
        assertThat(governor.accounts.committed(PermitKind.FIRST, governor.now()))
                .isEqualTo(3);
        governor.accounts.onReport(
                new NodeLeases("other", settings, () -> 0)
                        .report("b", new PermitUse(0, 0, 0, 0, 0, 0), report.outcomes(), List.of("lost", "c")),
                governor.now());
        assertThat(governor.accounts.committed(PermitKind.FIRST, governor.now()))
                .isEqualTo(4);
    }

    @Test
    void nodeRejectsLeasesOfAnEarlierGovernor() {
        governor.expireAllLeases();
        reportAll(0, 1000);
        List<NodeLease> late = governor.nextLeases();
        reportAll(0, 1000);
        governor.replaceGovernor();
        governor.accounts.members(Set.of("a", "b", "c"), governor.now());
        late.forEach(governor::deliver);
        reportAll(0, 1000);
        governor.round();
        assertThat(late).noneMatch(governor::deliver);
    }

    @Test
    void theStartIsDividedAmongTheNodesThatRetry() {
        governor.report("a", 0, 0, OUTAGE);
        governor.report("b", 0, 5);
        governor.report("c", 0, 0);
        assertThat(governor.nextLeases()).extracting(NodeLease::start).containsExactly(12, 12, 8);
    }

    @Test
    void noLeaseStopsTheRetriesOfANodeWithoutFixedLimits() {
        NodeLeases node = new NodeLeases("a", TestSettings.governor(""), () -> 0);
        long report = node.report("a", null, OUTAGE, List.of()).number();
        PermitLease lease = node.accept(new NodeLease("a", 1, 1, 1, report, 4, 0, 0.2, 0));
        assertThat(lease.retries()).isEqualTo(PermitShare.unpaced(1));
        assertThat(lease.grows()).isTrue();
    }

    private void failAll() {
        reportAll(0, 1000, OUTAGE);
    }

    private void reportAll(int inUse, int waiting) {
        reportAll(inUse, waiting, GovernorHarness.FINE);
    }

    private void reportAll(int inUse, int waiting, NodeReport.Outcomes outcomes) {
        List.of("a", "b", "c").forEach(node -> governor.report(node, inUse, waiting, outcomes));
    }
}
