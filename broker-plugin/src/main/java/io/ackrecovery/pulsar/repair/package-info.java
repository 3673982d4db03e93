/**
 * The repair after lost disks. Start at {@code Repair}: {@code Survey} collects the facts, {@code Plan} orders them, and
 * {@code RepairSteps} acts.
 */
package io.ackrecovery.pulsar.repair;
