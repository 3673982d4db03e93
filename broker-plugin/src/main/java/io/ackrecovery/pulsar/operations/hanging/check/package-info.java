/** The periodic check for hanging transactions, and the one that an operator asks for. Ends no transaction. */
package io.ackrecovery.pulsar.operations.hanging.check;
