/** What the admin API shows of hanging transactions, and what it needs from a broker to end them. */
package io.ackrecovery.admin.hanging;
