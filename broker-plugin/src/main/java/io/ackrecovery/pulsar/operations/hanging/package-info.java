/**
 * Finds transactions that no coordinator will end, and ends them on an operator's command. {@link
 * io.ackrecovery.pulsar.operations.hanging.BrokerTransactions} is the entry. {@code check} finds them, {@code evidence} collects
 * the facts about one, {@code ending} carries out a decision, and all three reach the broker through {@code access}.
 * {@code run} leads a command through all brokers.
 */
package io.ackrecovery.pulsar.operations.hanging;
