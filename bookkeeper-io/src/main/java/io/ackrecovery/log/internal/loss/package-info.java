/** What lost disks have taken from a ledger, and what operators have given up. This package is no API. */
package io.ackrecovery.log.internal.loss;
