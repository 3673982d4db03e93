/** What the command line and a running broker both need to report hanging transactions. */
package io.ackrecovery.store.hanging;
