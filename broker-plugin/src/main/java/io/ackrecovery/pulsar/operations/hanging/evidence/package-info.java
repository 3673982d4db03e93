/** Collects the facts about a transaction from its coordinator, its logs and the stored decision. */
package io.ackrecovery.pulsar.operations.hanging.evidence;
