/** The non-public members of Pulsar that the plug-in uses. */
package io.ackrecovery.pulsar.compat;
