package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.Behavior;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After a successful replay: the handle appends to the log and the recovery trims it. Waits for the unload; next is {@link Unloading}. If
 * the actor system ends first, the next one continues in this phase, without a recovery that would trim the log.
 */
final class Loaded extends BrokerLog.WithRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(Loaded.class);

    /** How long the status waits for {@link #published}. As during the replay, nothing is in doubt before then. */
    private static final long PUBLISH_SECONDS = 1;

    /** Completes when the owner has the result of the replay. */
    private final CompletableFuture<Void> published;

    private Loaded(LogContext setup, LoadRequest load, OpenLog log, CompletableFuture<Void> published) {
        super(setup, load, log);
        this.published = published;
    }

    static Behavior<Command> enter(LogContext setup, LoadRequest load, OpenLog log) {
        setup.cancelTimers();
        return new Loaded(setup, load, log, setup.step(load, load::recovered));
    }

    static Behavior<Command> adopt(LogContext setup, LoadRequest load, OpenLog log) {
        Loaded loaded = new Loaded(setup, load, log, CompletableFuture.completedFuture(null));
        // An unload may have come before this actor.
        return setup.working().contains(setup.log(), load) ? loaded : loaded.unload();
    }

    /** Reloads the topic if the log was fenced: otherwise every transactional acknowledgement would fail. */
    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof TellDoubtful tell) {
            Stages.forward(doubtful(), tell.answer());
            return this;
        }
        if (message instanceof StepFailed failed && failed.load() == load) {
            setup.loadEndedBy(failed.failure());
            fail(load, HandleExceptions.notReplayed(setup.log()));
            return unload().thenReload();
        }
        if (message instanceof EndTransaction end) {
            Stages.forward(load.calls().call(() -> load.end(end.transaction(), end.commit())), end.answer());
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
        return this;
    }

    private CompletableFuture<List<TxnId>> doubtful() {
        if (published.isDone()) {
            return CompletableFuture.completedFuture(load.doubtful());
        }
        return load.calls()
                .supply(load::doubtful)
                .exceptionallyCompose(failure -> failure instanceof LogUnavailable
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure))
                .completeOnTimeout(List.of(), PUBLISH_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    Unloading unload() {
        setup.working().remove(setup.log(), load);
        return super.unload();
    }
}
