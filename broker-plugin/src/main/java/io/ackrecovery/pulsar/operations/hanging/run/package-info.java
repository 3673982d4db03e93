/** Lets one broker run an operator's command on all brokers, for any number of transactions. */
package io.ackrecovery.pulsar.operations.hanging.run;
