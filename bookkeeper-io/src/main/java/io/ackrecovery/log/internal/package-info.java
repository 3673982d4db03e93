/**
 * Limits the reads that a node has in flight at each bookie. Start at {@link
 * io.ackrecovery.log.internal.ReadWindows}. {@code Reply} and {@code LossCheck} judge what the copies of an entry
 * answer. Does not depend on BookKeeper, so the simulation runs the same code. This package is no API.
 */
package io.ackrecovery.log.internal;
