package io.ackrecovery.store.replay;

import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogUnavailable;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase after {@link Recovering} has failed at one entry that can be skipped: waits for the log to find the entries
 * that share its fate, so that they get one verdict. {@link AwaitingVerdict} follows. Without an answer, the verdict is about
 * that entry alone.
 */
final class MeasuringGap extends ReplayPhase {

    private final LogException failure;
    private final ReadDeadline deadline;

    private MeasuringGap(Setup setup, Replay replay, int attempt, LogException failure) {
        super(setup, replay, attempt);
        this.failure = failure;
        deadline = new ReadDeadline(setup, replay, attempt);
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt, LogException failure) {
        return new MeasuringGap(setup, replay, attempt, failure).measure();
    }

    private Behavior<Message> measure() {
        LogPosition entry = replay.skippableEntry().orElseThrow();
        Duration patience = setup.settings().readTimeout().dividedBy(2);
        CompletableFuture<Set<LogPosition>> found = Calls.guarded(() -> replay.slot()
                        .log()
                        .unreadableFrom(entry, failure instanceof LogUnavailable, patience)
                        .<Set<LogPosition>>thenApply(EntrySet::copyOf))
                .toCompletableFuture()
                .exceptionally(unknown -> Set.of());
        if (found.isDone()) {
            return report(found.getNow(Set.of()));
        }
        deadline.start(LogRead.stateOf(found));
        Calls.onSuccess(found, entries -> setup.self().tell(new Message.GapMeasured(attempt, entries)));
        return this;
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.GapMeasured measured) {
            return report(measured.unreadable());
        }
        // A read or a batch of this attempt can still be answered after it has timed out.
        return message instanceof Message.AttemptAnswer ? this : Behaviors.unhandled();
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        if (what != Message.Awaited.WAIT_REPORT) {
            return what == Message.Awaited.READ ? report(Set.of()) : Behaviors.unhandled();
        }
        deadline.reportWait();
        return this;
    }

    private Behavior<Message> report(Set<LogPosition> unreadable) {
        return AwaitingVerdict.enter(setup, replay, attempt, replay.onMeasured(failure, unreadable));
    }
}
