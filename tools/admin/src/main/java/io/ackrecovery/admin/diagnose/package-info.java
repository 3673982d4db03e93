/** The answer to the question why the consumers of a topic get nothing, and its endpoints. */
package io.ackrecovery.admin.diagnose;
