/** Supervised recovery of the transaction buffers of topics. Start with {@code BufferRecovery}. */
package io.ackrecovery.pulsar.buffer;
