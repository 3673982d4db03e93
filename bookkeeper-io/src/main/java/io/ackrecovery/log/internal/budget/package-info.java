/**
 * Bounds the heap of replays. A node has one {@code ReadBudget}, and each open log an {@code Account} in it. Each read of
 * a replay is a {@code Claim}, and each request to storage copies its entries into a {@code Room}. A replay uses them
 * only through {@code ReplayMemory}, and the node's counters are in {@code Parts}. The budget's monitor guards them all.
 */
package io.ackrecovery.log.internal.budget;
