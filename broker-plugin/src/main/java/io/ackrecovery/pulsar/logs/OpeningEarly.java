package io.ackrecovery.pulsar.logs;

import org.apache.pekko.actor.typed.Behavior;

/**
 * Takes the place of {@link Preparing} if the log is opened while its topic loads. Waits for the subscription's load; next
 * is {@link Loading}, or {@link Unloaded} once the {@link EarlyOpen} has ended without it.
 *
 * <p>There is no recovery yet. It would keep its permit while a sick topic loads, and healthy logs would wait for that.
 */
final class OpeningEarly extends BrokerLog {

    private final EarlyOpen early;

    private OpeningEarly(LogContext setup, EarlyOpen early) {
        super(setup);
        this.early = early;
    }

    static Behavior<Command> enter(LogContext setup, EarlyOpen early) {
        setup.cancelTimers();
        setup.startTimer(TimerKey.EARLY_OPEN, setup.settings().openTimeout());
        setup.startChecks();
        setup.pipe(early::start, (none, never) -> new EarlyOpenEnded(early));
        return new OpeningEarly(setup, early);
    }

    @Override
    Behavior<Command> onLoad(LoadRequest next) {
        return Loading.takingOver(setup, next, early);
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof EarlyOpenEnded ended && ended.early() == early) {
            return Unloaded.enter(setup);
        }
        boolean isOverdue = message instanceof TimerExpired expired && expired.key() == TimerKey.EARLY_OPEN;
        if (isOverdue || (message instanceof Check && !early.isAwaited())) {
            early.giveUp();
            return this;
        }
        return super.onMessage(message);
    }

    @Override
    Behavior<Command> onFailure(Throwable thrown) {
        early.giveUp();
        return this;
    }

    @Override
    void onStopped() {
        early.giveUp();
    }
}
