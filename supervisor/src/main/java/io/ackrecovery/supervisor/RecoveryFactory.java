package io.ackrecovery.supervisor;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * Creates the behavior of a recovery. Runs on the supervisor's thread, and must not block.
 *
 * <p>If it throws, the policy's row for that class applies, and a restart calls the factory again. A class without a row
 * stops the recovery.
 *
 * @param <R> type of the request: what is recovered, and into which target
 */
@FunctionalInterface
public interface RecoveryFactory<R> {
    Behavior<RecoveryCommand> create(String id, R request, ActorRef<RecoveryReport> supervisor);
}
