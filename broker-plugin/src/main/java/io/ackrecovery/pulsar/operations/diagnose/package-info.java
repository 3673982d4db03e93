/**
 * Finds out why the consumers of a topic get nothing. {@code Investigation} collects facts from the owners of the topic
 * and of its coordinators, and {@code Explainer} judges them. Nothing here loads, assigns or writes anything, or takes
 * the lock of a topic, subscription, dispatcher or buffer: that lock may be the reason.
 */
package io.ackrecovery.pulsar.operations.diagnose;
