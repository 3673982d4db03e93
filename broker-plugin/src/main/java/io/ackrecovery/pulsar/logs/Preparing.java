package io.ackrecovery.pulsar.logs;

import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;

/** The second phase: waits until the broker has looked up how the log is stored; next is {@link Loading} or {@link Unloaded}. Nothing is open. */
final class Preparing extends BrokerLog {

    private final LoadRequest load;

    private Preparing(LogContext setup, LoadRequest load) {
        super(setup);
        this.load = load;
    }

    /** @param load a request whose subscription is in use */
    static Behavior<Command> enter(LogContext setup, LoadRequest load) {
        setup.cancelTimers();
        setup.startTimer(TimerKey.PREPARED, setup.settings().openTimeout());
        setup.startChecks();
        setup.pipe(() -> load.calls().call(load::prepare), (opener, failure) -> new Prepared(load, opener, failure));
        return new Preparing(setup, load);
    }

    @Override
    Behavior<Command> onLoad(LoadRequest next) {
        fail(load, HandleExceptions.closedUnderReplay(setup.log()));
        return enter(setup, next);
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof Prepared prepared && prepared.load() == load) {
            return onPrepared(prepared);
        }
        if (message instanceof TimerExpired expired && expired.key() == TimerKey.PREPARED) {
            return fail(HandleExceptions.transientFailure(
                    "Log " + setup.log() + " was not opened: no answer from the metadata store within "
                            + setup.settings().openTimeout().toMillis() + " ms",
                    null));
        }
        if (message instanceof Unload unload && unload.load() == load) {
            unload.unloaded().complete(null);
            return fail(HandleExceptions.closedUnderReplay(setup.log()));
        }
        Optional<Exception> reason = message instanceof Check ? load.closedReason() : Optional.empty();
        return reason.isPresent() ? fail(reason.get()) : super.onMessage(message);
    }

    private Behavior<Command> onPrepared(Prepared prepared) {
        if (prepared.failure() instanceof RuntimeException || prepared.failure() instanceof Error) {
            return onFailure(prepared.failure());
        }
        if (prepared.failure() != null) {
            // A handle would never retry after this exception, so the first attempt repeats the lookup.
            return Loading.enter(setup, load, Optional.empty());
        }
        if (prepared.opener().isEmpty()) {
            setup.reportUnknownStorage();
            load.calls().run(load::useStockStore);
            return Unloaded.enter(setup);
        }
        return Loading.enter(setup, load, prepared.opener());
    }

    /** The owner, or its client, asks again after its own backoff. */
    @Override
    Behavior<Command> onFailure(Throwable thrown) {
        return fail(HandleExceptions.unexpected(setup.log(), thrown));
    }

    private Behavior<Command> fail(Throwable failure) {
        fail(load, failure);
        return Unloaded.enter(setup);
    }

    @Override
    void onStopped() {
        setup.orphans().interrupt(setup.log(), load);
    }
}
