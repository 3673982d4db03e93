/** The rule for ending a hanging transaction, and the facts that it judges. This package is no API. */
package io.ackrecovery.operations.hanging;
