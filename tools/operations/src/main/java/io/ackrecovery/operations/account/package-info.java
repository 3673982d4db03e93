/** What an operator gives up: when the data of a gap was sent, and who sent the first message of a transaction. */
package io.ackrecovery.operations.account;
