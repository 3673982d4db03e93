/** Helpers for Pulsar's topics, cursors and namespaces, and what a topic's lost entries and snapshots mean. */
package io.ackrecovery.pulsar.topics;
