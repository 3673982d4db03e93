/** Watches the requests for the plug-in's own data in the metadata store, so that a diagnosis can name those that stall. */
package io.ackrecovery.pulsar.metadata;
