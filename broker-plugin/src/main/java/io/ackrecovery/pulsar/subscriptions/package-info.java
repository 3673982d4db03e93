/** Which pending-ack log a subscription has, and who uses that log in this broker. */
package io.ackrecovery.pulsar.subscriptions;
