package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.AllClosed;
import io.ackrecovery.supervisor.RecoverySupervisor.AllowSkips;
import io.ackrecovery.supervisor.RecoverySupervisor.AttemptOverdue;
import io.ackrecovery.supervisor.RecoverySupervisor.BackoffPassed;
import io.ackrecovery.supervisor.RecoverySupervisor.Close;
import io.ackrecovery.supervisor.RecoverySupervisor.CloseAll;
import io.ackrecovery.supervisor.RecoverySupervisor.CloseOverdue;
import io.ackrecovery.supervisor.RecoverySupervisor.Closed;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.EndBackoff;
import io.ackrecovery.supervisor.RecoverySupervisor.Find;
import io.ackrecovery.supervisor.RecoverySupervisor.Found;
import io.ackrecovery.supervisor.RecoverySupervisor.HousekeepingDue;
import io.ackrecovery.supervisor.RecoverySupervisor.Lease;
import io.ackrecovery.supervisor.RecoverySupervisor.LeaseExceeded;
import io.ackrecovery.supervisor.RecoverySupervisor.PermitsDue;
import io.ackrecovery.supervisor.RecoverySupervisor.ProbesDue;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.RecoverySupervisor.Reported;
import io.ackrecovery.supervisor.RecoverySupervisor.Resume;
import io.ackrecovery.supervisor.RecoverySupervisor.Retry;
import io.ackrecovery.supervisor.RecoverySupervisor.Skip;
import io.ackrecovery.supervisor.RecoverySupervisor.Status;
import io.ackrecovery.supervisor.RecoverySupervisor.StorageReturned;
import io.ackrecovery.supervisor.RecoverySupervisor.TellUse;
import io.ackrecovery.supervisor.RecoverySupervisor.WakeUpDue;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Handles the messages of a {@link RecoverySupervisor}: looks up the recovery by id and passes the message on. */
final class SupervisorBehavior<R> extends AbstractBehavior<Command> {
    private final SupervisorSetup<R> setup;
    private final RecoveryTable<R> recoveries = new RecoveryTable<>();
    private final List<ActorRef<AllClosed>> awaitingAllClosed = new ArrayList<>();
    private boolean closingAll;
    private int overdue;

    SupervisorBehavior(ActorContext<Command> context, SupervisorSetup<R> setup) {
        super(context);
        this.setup = setup;
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Recover.class, this::onRecover)
                .onMessage(Close.class, this::onClose)
                .onMessage(CloseAll.class, this::onCloseAll)
                .onMessage(Status.class, this::onStatus)
                .onMessage(Find.class, this::onFind)
                .onMessage(AllowSkips.class, allow -> toSupervised(allow.id(), SupervisedRecovery::allowSkips))
                .onMessage(EndBackoff.class, end -> toAttempts(end.id(), Attempts::endBackoff))
                .onMessage(Retry.class, retry -> command(retry.id(), retry.replyTo(), SupervisedRecovery::retry))
                .onMessage(
                        Skip.class,
                        skip -> command(skip.id(), skip.replyTo(), recovery -> recovery.skip(skip.lastCause())))
                .onMessage(Resume.class, this::onResume)
                .onMessage(Lease.class, this::onLease)
                .onMessage(TellUse.class, this::onTellUse)
                .onMessage(PermitsDue.class, due -> grantPermits())
                .onMessage(LeaseExceeded.class, this::onLeaseExceeded)
                .onMessage(Reported.class, this::onReported)
                .onMessage(BackoffPassed.class, this::onBackoffPassed)
                .onMessage(ProbesDue.class, this::onProbesDue)
                .onMessage(StorageReturned.class, this::onStorageReturned)
                .onMessage(WakeUpDue.class, this::onWakeUpDue)
                .onMessage(AttemptOverdue.class, due -> toSupervised(due.id(), SupervisedRecovery::attemptOverdue))
                .onMessage(CloseOverdue.class, this::onCloseOverdue)
                .onMessage(HousekeepingDue.class, this::onHousekeepingDue)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    // The request must have the type that the factory expects. Otherwise the factory throws a ClassCastException.
    @SuppressWarnings("unchecked")
    private Behavior<Command> onRecover(Recover<?> message) {
        Recover<R> recover = (Recover<R>) message;
        TrackedRecovery<R> known = recoveries.get(recover.id());
        int maxRecoveries = setup.settings().maxRecoveries();
        if (closingAll) {
            refuse(recover, "the supervisor is closing");
        } else if (known instanceof PendingClose<R> closing) {
            closing.setSuccessor(recover);
        } else if (known instanceof SupervisedRecovery<R> supervised) {
            replace(supervised, recover);
        } else if (recoveries.size() >= maxRecoveries) {
            refuse(recover, "ack-recovery.supervisor.max-recoveries = %d is reached".formatted(maxRecoveries));
        } else {
            start(recover);
        }
        return this;
    }

    private void replace(SupervisedRecovery<R> supervised, Recover<R> recover) {
        if (supervised.isReplaceable()) {
            PendingClose<R> closing = close(recover.id(), supervised);
            if (closing == null) {
                start(recover);
            } else {
                closing.setSuccessor(recover);
            }
        } else if (supervised.phase() == RecoveryPhase.STOPPED) {
            refuse(
                    recover,
                    "'" + recover.id() + "' has stopped after its target received entries; continue it,"
                            + " or close it and start it again with a new target");
        } else if (supervised.phase() == RecoveryPhase.RECOVERED) {
            refuse(recover, "'" + recover.id() + "' is already recovered");
        } else {
            refuse(recover, "'" + recover.id() + "' is already being recovered");
        }
    }

    private void start(Recover<R> recover) {
        SupervisedRecovery<R> supervised = new SupervisedRecovery<>(setup, recover);
        recoveries.put(recover.id(), supervised);
        supervised.start();
    }

    private void refuse(Recover<R> recover, String reason) {
        recover.replyTo().tell(new Outcome.Refused(recover.id(), reason));
    }

    private Behavior<Command> onClose(Close message) {
        TrackedRecovery<R> recovery = recoveries.get(message.id());
        PendingClose<R> closing = null;
        if (recovery instanceof SupervisedRecovery<R> supervised) {
            closing = close(message.id(), supervised);
        } else if (recovery instanceof PendingClose<R> already) {
            closing = already;
        }
        if (closing == null) {
            message.replyTo().tell(new Closed(message.id()));
        } else {
            closing.close(message.replyTo());
        }
        return this;
    }

    private PendingClose<R> close(String id, SupervisedRecovery<R> supervised) {
        PendingClose<R> closing = supervised.close();
        if (closing == null) {
            recoveries.remove(id);
        } else {
            recoveries.put(id, closing);
        }
        return closing;
    }

    private Behavior<Command> onCloseAll(CloseAll message) {
        closingAll = true;
        awaitingAllClosed.add(message.replyTo());
        for (String id : recoveries.ids()) {
            if (recoveries.get(id) instanceof SupervisedRecovery<R> supervised) {
                close(id, supervised);
            } else if (recoveries.get(id) instanceof PendingClose<R> closing) {
                closing.cancelSuccessor();
            }
        }
        return answerIfAllClosed();
    }

    private Behavior<Command> answerIfAllClosed() {
        if (recoveries.size() == overdue) {
            awaitingAllClosed.forEach(closer -> closer.tell(new AllClosed()));
            awaitingAllClosed.clear();
        }
        return this;
    }

    private Behavior<Command> onStatus(Status message) {
        int limit = Math.max(1, Math.min(message.limit(), setup.settings().statusPageSize()));
        message.replyTo().tell(recoveries.status(message.after(), limit, setup));
        return this;
    }

    private Behavior<Command> onFind(Find message) {
        message.replyTo()
                .tell(new Found(
                        Optional.ofNullable(recoveries.get(message.id())).map(TrackedRecovery::status)));
        return this;
    }

    private Behavior<Command> command(
            String id, ActorRef<CommandReply> replyTo, Function<SupervisedRecovery<R>, Optional<String>> command) {
        carryOut(id, command)
                .ifPresentOrElse(
                        rejection -> replyTo.tell(new Rejected(id, rejection)), () -> replyTo.tell(new Accepted(id)));
        return this;
    }

    private Behavior<Command> onResume(Resume message) {
        String id = message.stopped().id();
        carryOut(id, recovery -> recovery.resumeAfter(message))
                .ifPresent(rejection -> message.replyTo().tell(new Outcome.Refused(id, rejection)));
        return this;
    }

    /** Returns why the command has changed nothing; empty if it was carried out. */
    private Optional<String> carryOut(String id, Function<SupervisedRecovery<R>, Optional<String>> command) {
        if (recoveries.get(id) instanceof SupervisedRecovery<R> supervised) {
            return command.apply(supervised);
        }
        return Optional.of(
                recoveries.get(id) instanceof PendingClose<R> ? "the recovery is closing" : "no such recovery");
    }

    private Behavior<Command> onLease(Lease message) {
        setup.permits().lease(message.lease());
        grantPermits();
        message.replyTo().tell(setup.permits().use());
        return this;
    }

    private Behavior<Command> onLeaseExceeded(LeaseExceeded message) {
        setup.permits().aboveFallback().forEach(id -> toSupervised(id, SupervisedRecovery::giveUp));
        return this;
    }

    private Behavior<Command> onTellUse(TellUse message) {
        message.replyTo().tell(setup.permits().use());
        return this;
    }

    private Behavior<Command> grantPermits() {
        setup.permits().revokeStalled().forEach(id -> toSupervised(id, SupervisedRecovery::stalled));
        setup.permits().grant().forEach(id -> toSupervised(id, SupervisedRecovery::beginAttempt));
        return this;
    }

    private Behavior<Command> onReported(Reported message) {
        return toSupervised(message.report().id(), supervised -> supervised.reported(message.report()));
    }

    private Behavior<Command> onBackoffPassed(BackoffPassed message) {
        return toAttempts(message.id(), attempts -> attempts.onBackoffPassed(message.attempt()));
    }

    private Behavior<Command> onStorageReturned(StorageReturned message) {
        setup.wakeUps().schedule(new WakeUps.Evidence(message.storage(), false));
        return this;
    }

    private Behavior<Command> onWakeUpDue(WakeUpDue due) {
        List<String> ids = setup.wakeUps().take(due.evidence());
        ids.forEach(id -> toAttempts(id, Attempts::wake));
        if (!ids.isEmpty() && !due.evidence().fromRetry()) {
            setup.observer().storageReturned();
        }
        return this;
    }

    private Behavior<Command> onProbesDue(ProbesDue message) {
        setup.outage().takeProbes().forEach(id -> toAttempts(id, Attempts::retryNow));
        return this;
    }

    private Behavior<Command> toAttempts(String id, Consumer<Attempts> event) {
        return toSupervised(id, supervised -> event.accept(supervised.attempts()));
    }

    private Behavior<Command> toSupervised(String id, Consumer<SupervisedRecovery<R>> event) {
        if (id != null && recoveries.get(id) instanceof SupervisedRecovery<R> supervised) {
            event.accept(supervised);
        }
        return this;
    }

    private Behavior<Command> onCloseOverdue(CloseOverdue message) {
        if (recoveries.get(message.id()) instanceof PendingClose<R> closing) {
            overdue++;
            closing.timedOut();
        }
        return answerIfAllClosed();
    }

    private Behavior<Command> onHousekeepingDue(HousekeepingDue tick) {
        recoveries.forEachSupervised(SupervisedRecovery::housekeep);
        setup.outage().forgetOld();
        setup.wakeUps().forgetOld();
        return this;
    }

    private Behavior<Command> onTerminated(Terminated ended) {
        String id = setup.children().ended(ended.getRef());
        Throwable thrown = ended instanceof ChildFailed failed ? failed.getCause() : null;
        if (id != null && recoveries.get(id) instanceof PendingClose<R> closing) {
            recoveries.remove(id);
            overdue -= closing.isOverdue() ? 1 : 0;
            Recover<R> successor = closing.ended();
            if (successor != null) {
                start(successor);
            }
            return answerIfAllClosed();
        }
        return toSupervised(id, supervised -> supervised.childEnded(thrown));
    }
}
