/** Asks the other brokers of the Pulsar cluster over their web ports. */
package io.ackrecovery.admin.brokers;
