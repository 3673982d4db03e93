/**
 * Writes to the metadata store. If the answer to a write is lost, Pulsar's client repeats it, and a conditional write
 * then fails although it has taken effect. docs/development/stored-data.md lists all writes. This package is no API.
 */
package io.ackrecovery.log.internal.writes;
