/** The endpoints for hanging transactions, what they show, and what they need from a broker to end them. */
package io.ackrecovery.admin.hanging;
