package io.ackrecovery.store.replay;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.supervisor.RecoveryReport;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The immutable context of one replay, shared by its phases. */
record Setup(
        String id,
        String logName,
        RecordHandler<?> records,
        Consumer<ApprovedGaps> skips,
        PendingAckLogs logs,
        StoreSettings settings,
        ActorRef<RecoveryReport> supervisor,
        ActorRef<Message> self,
        TimerScheduler<Message> timers) {

    void report(RecoveryReport report) {
        supervisor.tell(report);
    }

    void startDeadline(Message.Awaited what, Duration timeout) {
        timers.startSingleTimer(what, new Message.Overdue(what), timeout);
    }

    void cancelDeadline(Message.Awaited what) {
        timers.cancel(what);
    }

    void cancelDeadlines() {
        for (Message.Awaited what : Message.Awaited.values()) {
            timers.cancel(what);
        }
    }

    /** Formats a duration for messages. */
    static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }
}
