/**
 * Finds transactions that no coordinator will end, and ends them on an operator's command. {@link
 * io.ackrecovery.pulsar.hanging.BrokerTransactions} is the entry. Nothing here is on the path of a client's request.
 */
package io.ackrecovery.pulsar.hanging;
