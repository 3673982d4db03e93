/** Closes an open ledger whose last ensemble has an emptied bookie. This package is no API. */
package io.ackrecovery.log.internal.lastledger;
