/**
 * The repair after lost disks. Start at {@code Repair}. {@code Survey} asks, {@code Plan} decides with the table in
 * {@code Stage}, and {@code RepairSteps} acts. {@code RestartCheck} and {@code ReaderCheck} observe the result.
 */
package io.ackrecovery.pulsar.operations.repair;
