/**
 * Replays Pulsar's transaction logs under supervision, with one actor for each log. Programs that embed Ack Recovery start with
 * {@link io.ackrecovery.store.RecoveryService}.
 *
 * <p><b>Kinds of log.</b> {@link io.ackrecovery.store.replay.LogReplay} is the actor for every kind. A {@link
 * io.ackrecovery.store.replay.RecordHandler} decodes entries, applies them and says what can be trimmed: see {@code
 * PendingAckHandler}, {@code CoordinatorTransactions} and {@code BufferTransactions}.
 *
 * <p>For another kind, implement a handler, and pass a {@link io.ackrecovery.store.LogRecovery} that returns it to
 * {@code RecoveryService.recover}. {@code ManagedLedgerLogs} adds the cursor of a {@link io.ackrecovery.log.LogKind},
 * so open a managed ledger of your own with {@code ApplicationLogs}. {@code PendingAckFailurePolicy} fits every kind.
 *
 * <p><b>Packages.</b> {@code replay} has the actor, with one class for each phase: {@code AwaitingPermit}, {@code Opening}, {@code
 * StoringApprovals}, {@code GatheringEvidence}, {@code Recovering}, {@code ConfirmingOwnership}, {@code Recovered}, {@code Closing},
 * {@code AwaitingVerdict} after a failure, and {@code AwaitingTarget} after a timeout of the target.
 * {@code record} defines the formats of the records and computes the
 * open transactions from them. {@code preview} shows what a skip would lose.
 */
package io.ackrecovery.store;
