/**
 * The recovery supervisor: one {@link io.ackrecovery.supervisor.RecoverySupervisor} for each node. It is generic over what it
 * supervises: a {@link io.ackrecovery.supervisor.RecoveryFactory} creates one child actor for each recovery, and the child sends
 * {@link io.ackrecovery.supervisor.RecoveryReport}s.
 *
 * <p>{@code SupervisedRecovery} manages one recovery, from its start until it is closed. The subpackages:
 *
 * <ul>
 *   <li>{@code policy} decides what happens after a failure. It maps exception classes to verdicts and sets the backoff.
 *   <li>{@code permit} limits how many attempts may run, and slows retries down during an outage.
 *   <li>{@code status} contains what operators and embedding programs see: snapshots, events and log lines.
 *   <li>{@code cluster} shares the limits between the nodes of a cluster.
 *   <li>{@code settings} reads the settings from a configuration.
 * </ul>
 */
package io.ackrecovery.supervisor;
