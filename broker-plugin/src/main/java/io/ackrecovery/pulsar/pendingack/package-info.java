/**
 * Supervised recovery of pending-ack logs: one actor system per broker, {@link io.ackrecovery.pulsar.runtime.BrokerSupervision}, and one {@link
 * io.ackrecovery.pulsar.pendingack.ActorPendingAckStore} per subscription with transactional acknowledgements.
 *
 * <p>{@link io.ackrecovery.pulsar.pendingack.PluginProvider} creates a {@link io.ackrecovery.pulsar.pendingack.SubscriptionLoadRequest} for each
 * subscription, and the log's actor in {@link io.ackrecovery.pulsar.logs} does the rest.
 *
 * <p>When a topic is unloaded during the replay, the handle closes its {@link io.ackrecovery.pulsar.pendingack.ActorPendingAckStore}, which
 * sends {@code Unload} to the log's actor. {@code Loading} fails the handle and becomes {@code Unloading}. That phase has the supervisor
 * close the recovery: the replay's phase {@code Closing} closes the ledgers that it reads. Then {@code SubscriptionLoadRequest.OpenPendingAckLog}
 * closes the cursor, the managed ledger and the writer, and {@code Unloading} completes the unload.
 */
package io.ackrecovery.pulsar.pendingack;
