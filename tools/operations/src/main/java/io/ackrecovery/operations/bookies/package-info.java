/** What the bookies still have of a ledger, and to what the ledger belongs. This package is no API. */
package io.ackrecovery.operations.bookies;
