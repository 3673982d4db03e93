/** Decides which subscription may use a pending-ack log. */
package io.ackrecovery.pulsar.pendingack;
