/** Keeps skips, repairs and ended transactions on record in the metadata store. No recovery reads them. */
package io.ackrecovery.pulsar.operations.history;
