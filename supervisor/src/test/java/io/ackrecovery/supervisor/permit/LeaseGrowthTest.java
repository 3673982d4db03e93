package io.ackrecovery.supervisor.permit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A growing lease of one permit. The recovery r0 holds it, and others wait. */
class LeaseGrowthTest {
    private static final long SECOND = 1_000_000_000;

    private long now;
    private final PermitQueue queue =
            new PermitQueue(8, new LeaseLimit(PermitShare.UNLIMITED, () -> now), SECOND, () -> SECOND, () -> now);

    @BeforeEach
    void begin() {
        PermitShare one = PermitShare.unpaced(1);
        queue.lease(new PermitLease(one, one, 100 * SECOND, Duration.ofMinutes(1), true));
        IntStream.range(0, 40).forEach(i -> queue.add("r" + i, 1));
        assertThat(queue.grant()).containsExactly("r0");
    }

    @Test
    void doublesInEachRoundUpToTheNodesOwnLimit() {
        List<String> running = List.of("r0");
        for (int permits : List.of(2, 4, 8, 8)) {
            running = complete(running);
            assertThat(running).hasSize(permits);
        }
    }

    @Test
    void queuedReadsTakeItBackToTheLease() {
        List<String> running = complete(complete(List.of("r0")));
        running.forEach(id -> queue.waited(id, true));
        assertThat(complete(running)).hasSize(1);
    }

    @Test
    void aLongReplayThatDoesNotWaitLetsOthersIn() {
        queue.progressed("r0");
        now += SECOND / 2;
        queue.progressed("r0");
        assertThat(queue.grant()).containsExactly("r1");
    }

    @Test
    void upToThreeLongReplaysOnASlowBookieHoldUpNoOthers() {
        List<String> running = new ArrayList<>(List.of("r0"));
        for (int permits : List.of(2, 3, 4, 4)) {
            now += 5 * SECOND;
            running.forEach(id -> queue.waited(id, true));
            running.addAll(queue.grant());
            assertThat(running).hasSize(permits);
        }
    }

    @Test
    void aHangingAttemptDoesNotCount() {
        queue.waited("r0", false);
        now += queue.nanosToNextPermit();
        assertThat(now).isEqualTo(SECOND);
        assertThat(queue.grant()).containsExactly("r1");
    }

    @Test
    void laterRetriesStartOver() {
        complete(List.of("r0"));
        IntStream.range(0, 40).forEach(i -> queue.remove("r" + i));
        queue.add("a", 1);
        queue.add("b", 1);
        assertThat(queue.grant()).containsExactly("a");
    }

    private List<String> complete(List<String> running) {
        running.forEach(id -> {
            queue.completed(id);
            queue.remove(id);
        });
        return queue.grant();
    }
}
