/**
 * Reads a ledger from single bookies. {@code BookieSource} collects a {@code BookieRange} through a
 * {@code BookieLedger}, which checks entries with {@code Digests}. This package is no API.
 */
package io.ackrecovery.log.internal.bookie;
