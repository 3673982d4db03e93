package io.ackrecovery.pulsar.logs;

import org.apache.pekko.actor.typed.Behavior;

/** The first and the last phase: nothing is open. Waits for a load; next is {@link Preparing}. An idle actor ends. */
final class Unloaded extends BrokerLog {

    /** Null unless a reload is pending. */
    private LoadRequest toReload;

    private Unloaded(LogContext setup, LoadRequest toReload) {
        super(setup);
        this.toReload = toReload;
    }

    static Behavior<Command> enter(LogContext setup) {
        return enter(setup, null);
    }

    /** @param toReload the load whose topic is reloaded after a backoff; null for none */
    static Behavior<Command> enter(LogContext setup, LoadRequest toReload) {
        setup.cancelTimers();
        if (toReload != null) {
            setup.startTimer(TimerKey.RELOAD, setup.nextReloadDelay());
        }
        setup.startTimer(TimerKey.IDLE, setup.idleTimeout());
        return new Unloaded(setup, toReload);
    }

    @Override
    Behavior<Command> onLoad(LoadRequest next) {
        return Preparing.enter(setup, next);
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof TimerExpired expired && expired.key() == TimerKey.RELOAD) {
            if (toReload.closedReason().isEmpty()) {
                toReload.calls().run(toReload::reload);
            }
            toReload = null;
        } else if (message instanceof TimerExpired expired && expired.key() == TimerKey.IDLE) {
            setup.reportIdle();
        } else {
            return super.onMessage(message);
        }
        return this;
    }

    /** Repeats the reload after the next backoff. */
    @Override
    Behavior<Command> onFailure(Throwable thrown) {
        return enter(setup, toReload);
    }

    @Override
    void onStopped() {
        if (toReload != null) {
            setup.orphans().addBlocked(toReload);
        }
    }
}
