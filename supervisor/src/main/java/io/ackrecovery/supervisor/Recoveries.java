package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;

/**
 * Status and commands of recoveries, for the admin API. Thread-safe. No method blocks or throws. A stage fails with a {@link
 * java.util.concurrent.TimeoutException} if there is no reply in time; the command may still be executed.
 */
public interface Recoveries {

    /** Returns one page; see {@link RecoverySupervisor.Status}. */
    CompletionStage<SupervisorStatus> status(String after, int limit);

    /** See {@link RecoverySupervisor.TellUse}; empty if unknown. */
    default CompletionStage<Optional<PermitUse>> use() {
        return CompletableFuture.completedStage(Optional.empty());
    }

    /** Returns the status of one recovery; empty if there is none with this id. */
    CompletionStage<Optional<RecoveryStatus>> find(String id);

    /** See {@link RecoverySupervisor.Retry}. */
    CompletionStage<CommandReply> retry(String id);

    /**
     * See {@link RecoverySupervisor.Skip}. Must be rejected if the last failure has changed; the reason must then contain the new one.
     *
     * @param lastCause never null
     */
    CompletionStage<CommandReply> skip(String id, String lastCause);

    /** False if {@link #close} is always rejected. */
    default boolean canClose() {
        return true;
    }

    /** See {@link RecoverySupervisor.Close}. Completed when the recovery is closed. */
    CompletionStage<CommandReply> close(String id);

    /**
     * Returns the recoveries of a supervisor.
     *
     * @param timeout for each reply from the supervisor
     */
    static Recoveries of(ActorRef<Command> supervisor, Scheduler scheduler, Duration timeout) {
        return new SupervisorClient(supervisor, scheduler, timeout);
    }
}
