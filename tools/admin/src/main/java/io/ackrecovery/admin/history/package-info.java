/** The stored records of skips, repairs and ended transactions. No API. */
package io.ackrecovery.admin.history;
