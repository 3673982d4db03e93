package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitUse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node and governor count a permit for as long as it may be in use, and then forget it. */
@Tag("I10")
class LeaseExpiryTest {

    private static final PermitUse IDLE = new PermitUse(0, 0, 0, 0, 0, 0);

    private final GovernorSettings settings = TestSettings.governor("max-attempts = 50, fallback-permits = 2");
    private long now = Duration.ofDays(1).toNanos();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaseEndsOneTermAfterItsReportAndIsAcceptedOnce(boolean isFixed) {
        NodeLeases node = new NodeLeases("a", TestSettings.governor("fixed-limits = " + isFixed), () -> now);
        long end = now + settings.leaseTerm().toNanos();
        report(node, IDLE);
        now = end - 1;
        report(node, IDLE);

        assertThat(node.accept(lease(1, 1)).expiresAt()).isEqualTo(end);
        assertThat(node.accept(lease(1, 1))).isNull();
        assertThat(node.accept(lease(2, 2))).as("from a rival governor").isNull();
        now = end;
        report(node, IDLE);
        assertThat(node.accept(lease(1, 2))).isNull();
    }

    @Test
    void theAttemptsOfANodeThatIsCutOffEndWithItsLease() {
        NodeLeases node = new NodeLeases("a", settings, () -> now);
        assertThat(node.cutOff()).isEmpty();
        report(node, IDLE);
        PermitLease lease = node.accept(lease(1, 1));

        assertThat(node.cutOff())
                .contains(new PermitLease(lease.share(), lease.retries(), lease.expiresAt(), Duration.ZERO));
        assertThat(node.cutOff()).isEmpty();
    }

    @Test
    void aLeaseOfAnotherGovernorCountsAlthoughItIsNotUsed() {
        NodeAccount account = new NodeAccount(settings);

        account.onReport(
                report(new NodeLeases("a", settings, () -> now), new PermitUse(0, 0, 30, 7, 0, 0)), false, now);

        assertThat(account.committed(PermitKind.FIRST, now)).isEqualTo(30);
        assertThat(account.committed(PermitKind.RETRIES, now)).isEqualTo(7);
    }

    @Test
    void freePermitsAreLeasedOnlyOnce() {
        GovernorHarness governor = new GovernorHarness(settings, "a", "b", "c", "silent");
        governor.expireAllLeases();
        governor.report("a", 0, 100);
        governor.report("b", 0, 100);
        governor.report("c", 40, 0);

        assertThat(governor.round()).containsEntry("a", 6).containsEntry("b", 2);
    }

    @Test
    void aNodeThatHasLeftKeepsItsLeaseThenItsFallbackThenNothing() {
        GovernorHarness governor = new GovernorHarness(settings, "a");
        governor.advance(Duration.ofDays(1));
        governor.report("a", 0, 30);
        governor.advance(Duration.ofSeconds(1));
        governor.round();
        governor.accounts.members(Set.of(), governor.now());

        assertThat(committedAfter(governor, settings.leaseTerm().minusNanos(1))).isEqualTo(30);
        assertThat(committedAfter(governor, Duration.ofNanos(1))).isEqualTo(2);
        assertThat(governor.accounts.nodes()).isEmpty();
        assertThat(committedAfter(governor, settings.rememberFor())).isZero();
    }

    @Test
    void aSilentNodeIsForgottenOnlyIfAnotherHasItsAddress() {
        GovernorHarness governor = new GovernorHarness(settings, "a", "b");
        governor.report("a", 0, 0);
        governor.report("b", 0, 0);
        governor.expireAllLeases();

        governor.accounts.onReport(report(new NodeLeases("new", settings, governor::now), IDLE), governor.now());
        governor.round();

        assertThat(governor.accounts.nodes()).containsOnly("b", "new");
    }

    private static int committedAfter(GovernorHarness governor, Duration time) {
        governor.advance(time);
        governor.round();
        return governor.accounts.committed(PermitKind.FIRST, governor.now());
    }

    /** From the address "a". */
    private static NodeReport report(NodeLeases node, PermitUse use) {
        return node.report("a", use, GovernorHarness.FINE, List.of());
    }

    /** Answers the first report. */
    private static NodeLease lease(long governor, long grant) {
        return new NodeLease("a", 1, governor, grant, 1, 5, 5, 10, 5);
    }
}
