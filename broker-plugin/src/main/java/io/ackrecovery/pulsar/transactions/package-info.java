/** What the plug-in stores about transactions, and reads about them from Pulsar. Providers, guards and tools share it. */
package io.ackrecovery.pulsar.transactions;
