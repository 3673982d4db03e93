package io.ackrecovery.supervisor.permit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PermitQueueTest {
    private static final long STALLED_AFTER = Duration.ofSeconds(1).toNanos();

    private long now;
    private final PermitQueue queue = queue(2);

    @Test
    void grantsUpToTheLimitInOrderOfArrival() {
        add("a", "b", "c", "d");
        assertThat(queue.grant()).containsExactly("a", "b");
        queue.remove("b");
        assertThat(queue.grant()).containsExactly("c");
        queue.remove("a");
        assertThat(queue.grant()).containsExactly("d");
    }

    @Test
    void fewerFailuresAreServedFirst() {
        queue.add("once", 1);
        queue.add("thrice", 3);
        queue.add("twice", 2);
        queue.add("once too", 1);
        assertThat(queue.grant()).containsExactly("once", "once too");
    }

    @Test
    void newArrivalsStarveNoRecoveryWithManyFailures() {
        queue.add("old", 20);
        queue.add("older than the new", 20);
        add("a", "b", "c", "d");
        assertThat(queue.grant()).containsExactly("a", "old");
        queue.remove("a");
        queue.remove("old");
        assertThat(queue.grant()).containsExactly("b", "older than the new");
    }

    @Test
    void removedRecoveryGetsNoPermit() {
        add("a", "b", "c", "d");
        queue.grant();
        assertThat(queue.remove("c")).isTrue();
        assertThat(queue.remove("c")).isFalse();
        queue.remove("a");
        assertThat(queue.grant()).containsExactly("d");
    }

    /** On a busy machine, time passes between the revocation and the question when to come back. */
    @Test
    void aHolderThatStallsRightAfterARevocationIsRevokedLater() {
        add("a", "b", "c");
        queue.grant();
        assertThat(queue.revokeStalled(2)).isEmpty();
        now += STALLED_AFTER;
        assertThat(queue.nanosToNextPermit()).isEqualTo(STALLED_AFTER);
    }

    @Test
    void stalledHoldersCountOnlyAgainstTheTotalLimit() {
        PermitQueue paced = new PermitQueue(
                2,
                new LeaseLimit(PermitShare.UNLIMITED, true, () -> now),
                STALLED_AFTER,
                () -> STALLED_AFTER,
                () -> now);
        for (String id : new String[] {"a", "b", "c"}) {
            paced.add(id, 0);
        }
        assertThat(paced.grant()).containsExactly("a");
        assertThat(paced.nanosToNextPermit()).isEqualTo(STALLED_AFTER);
        now += STALLED_AFTER;
        assertThat(paced.grant()).containsExactly("b");
        now += STALLED_AFTER;
        assertThat(paced.grant()).isEmpty();
    }

    @Test
    void revokesTheLongestStalledPermitsIfOthersWait() {
        add("a", "b", "c");
        queue.grant().forEach(queue::responded);
        now += STALLED_AFTER - 1;
        assertThat(queue.revokeStalled(9)).isEmpty();
        queue.responded("a");
        now += 1;
        assertThat(queue.revokeStalled(9)).containsExactly("b");
        assertThat(queue.grant()).containsExactly("c");
        now += STALLED_AFTER;
        assertThat(queue.revokeStalled(9)).as("no recovery is waiting").isEmpty();
        add("d");
        assertThat(queue.revokeStalled(0)).isEmpty();
        assertThat(queue.revokeStalled(9)).containsExactly("a");
    }

    @Test
    void stalledOpenKeepsItsPermitUntilItHasEnded() {
        add("a", "b", "c");
        queue.grant();
        queue.responded("b");
        now += STALLED_AFTER;
        assertThat(queue.revokeStalled(9)).containsExactly("a");
        assertThat(queue.grant()).isEmpty();
        queue.remove("a");
        assertThat(queue.grant()).containsExactly("c");
    }

    @Test
    void revokesNothingIfNoPermitBecomesAvailable() {
        PermitQueue leased = new PermitQueue(
                4, new LeaseLimit(new PermitShare(0, 1), () -> now), STALLED_AFTER, () -> STALLED_AFTER, () -> now);
        PermitShare three = new PermitShare(3, Double.POSITIVE_INFINITY);
        leased.lease(new PermitLease(three, three, STALLED_AFTER, Duration.ofSeconds(60)));
        for (String id : new String[] {"a", "b", "c", "d"}) {
            leased.add(id, 0);
        }
        assertThat(leased.grant()).hasSize(3);
        now += STALLED_AFTER;
        assertThat(leased.revokeStalled(9)).as("the lease has expired").isEmpty();
    }

    private void add(String... ids) {
        for (String id : ids) {
            queue.add(id, 0);
        }
    }

    private PermitQueue queue(int limit) {
        return new PermitQueue(
                limit, new LeaseLimit(PermitShare.UNLIMITED, () -> now), STALLED_AFTER, () -> STALLED_AFTER, () -> now);
    }
}
