/** Reaches coordinators, topics and subscriptions, with timeouts and without waiting for their locks. */
package io.ackrecovery.pulsar.operations.hanging.access;
