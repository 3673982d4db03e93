/** Supervised recovery of transaction coordinators. Start with {@code CoordinatorLoadRequest}. */
package io.ackrecovery.pulsar.coordinator;
