package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import org.apache.pekko.actor.typed.Behavior;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After a successful replay: the handle appends to the log and the recovery trims it. Waits for the unload; next is {@link Unloading}. If
 * this actor ends first, the handle keeps its store, which closes the log itself, but the log is no longer trimmed.
 */
final class Loaded extends BrokerLog.WithRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(Loaded.class);

    private Loaded(LogContext setup, LoadRequest load, OpenLog log) {
        super(setup, load, log);
    }

    static Behavior<Command> enter(LogContext setup, LoadRequest load, OpenLog log) {
        setup.cancelTimers();
        return new Loaded(setup, load, log);
    }

    /** Reloads the topic if the log was fenced: otherwise every transactional acknowledgement would fail. */
    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof TellDoubtful tell) {
            tell.answer().complete(load.doubtful());
            return this;
        }
        if (message instanceof EndTransaction end) {
            Stages.forward(Stages.call(() -> load.end(end.transaction(), end.commit())), end.answer());
            return this;
        }
        if (!(message instanceof Check)) {
            return super.onMessage(message);
        }
        if (load.isReplaced()) {
            return unload();
        }
        if (log.isFenced() && load.closedReason().isEmpty()) {
            LOG.warn("Log was fenced after its recovery, reloading its topic: log={}", setup.log());
            return unload().thenReload();
        }
        load.endGivenUp();
        return this;
    }

    /** Only the actor shows transactions in doubt to an operator. */
    @Override
    void onStopped() {
        super.onStopped();
        if (!load.doubtful().isEmpty()) {
            setup.orphans().addBlocked(load);
        }
    }
}
