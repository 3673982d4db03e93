package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.AttemptOverdue;
import io.ackrecovery.supervisor.internal.DurationText;
import io.ackrecovery.supervisor.policy.AttemptTimedOut;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Ends the attempts of one recovery that make no progress for {@code attempt-timeout}.
 *
 * <p>Only the actor knows whether a call to its target is still running, so the failure waits for the actor: for its
 * answer to {@link RecoveryCommand.GiveUp}, or for its end, which is forced after {@code close-timeout}. Other
 * recoveries get its permit meanwhile.
 */
final class AttemptDeadline {

    private enum State {
        OFF,
        RUNNING,
        AWAITING_ANSWER,
        AWAITING_END
    }

    private final AttemptOverdue overdue;
    private final boolean applies;
    private final SupervisorSetup<?> setup;
    private State state = State.OFF;

    /** Stays set after late progress, because the actor may still obey its command. */
    private boolean toldToGiveUp;

    AttemptDeadline(String id, boolean applies, SupervisorSetup<?> setup) {
        this.overdue = new AttemptOverdue(id);
        this.applies = applies;
        this.setup = setup;
    }

    void start() {
        if (applies) {
            await(State.RUNNING, setup.settings().attemptTimeout());
        }
    }

    void extend() {
        if (state == State.RUNNING || state == State.AWAITING_ANSWER) {
            start();
        }
    }

    void cancel() {
        if (state != State.OFF) {
            state = State.OFF;
            toldToGiveUp = false;
            setup.timers().cancel(overdue);
        }
    }

    void onOverdue(ActorRef<RecoveryCommand> actor, int attempt) {
        if (state == State.RUNNING) {
            toldToGiveUp = true;
            setup.permits().park(overdue.id());
            actor.tell(new RecoveryCommand.GiveUp(attempt));
            await(State.AWAITING_ANSWER, setup.settings().closeTimeout());
        } else if (state == State.AWAITING_ANSWER) {
            state = State.AWAITING_END;
            setup.permits().release(overdue.id());
            setup.children().stop(actor);
        }
    }

    /** Whether the actor is being stopped. It can still report, but would get no further command. */
    boolean isStoppingActor() {
        return state == State.AWAITING_END;
    }

    /** Returns the failure of an attempt that has ended on command; empty if its time had not run out. */
    Optional<AttemptTimedOut> timedOut() {
        if (!toldToGiveUp) {
            return Optional.empty();
        }
        return Optional.of(new AttemptTimedOut("no progress within ack-recovery.supervisor.attempt-timeout = "
                + DurationText.of(setup.settings().attemptTimeout())
                + (isStoppingActor() ? "; the actor did not answer GiveUp, and was stopped" : "")));
    }

    private void await(State next, Duration time) {
        state = next;
        setup.timers().startSingleTimer(overdue, overdue, time);
    }
}
