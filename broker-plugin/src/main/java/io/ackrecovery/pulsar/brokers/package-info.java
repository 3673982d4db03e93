/** Finds the other brokers of the Pulsar cluster, and sends requests to their web ports. */
package io.ackrecovery.pulsar.brokers;
