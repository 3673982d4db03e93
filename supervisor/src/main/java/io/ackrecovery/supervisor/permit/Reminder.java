package io.ackrecovery.supervisor.permit;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** One message that a part of the supervisor sends to the supervisor. Only used on its thread. */
public record Reminder<M>(ActorRef<M> supervisor, TimerScheduler<M> timers, M message) {

    /** Leaves the timer as it is. */
    void sendNow() {
        supervisor.tell(message);
    }

    /** Replaces the timer. */
    void sendAfter(Duration delay) {
        timers.startSingleTimer(message, message, delay);
    }

    void cancelTimer() {
        timers.cancel(message);
    }
}
