package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Common assertions of the tests on real bookies. */
public final class Expect {

    private Expect() {}

    /** Waits for the outcome and checks its class. */
    public static <T extends Outcome> T outcome(CompletableFuture<Outcome> recovery, Class<T> type) throws Exception {
        Outcome outcome = recovery.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(outcome).isInstanceOf(type);
        return type.cast(outcome);
    }

    /** Checks that all entries were applied once and in order, and that the resulting state is correct. */
    public static void allApplied(RecordingTarget target, WrittenEntries written) {
        applied(target, written, position -> true);
    }

    /** Checks that exactly the entries that match were applied, each once and in order. */
    public static void applied(RecordingTarget target, WrittenEntries written, Predicate<LogPosition> replayed) {
        assertThat(target.applied())
                .containsExactlyElementsOf(
                        written.positions().stream().filter(replayed).toList());
        assertThat(target.state()).isEqualTo(written.stateOf(replayed));
    }
}
