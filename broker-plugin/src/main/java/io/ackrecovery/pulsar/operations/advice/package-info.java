/** The advice that all tools share, in the form of the admin API. */
package io.ackrecovery.pulsar.operations.advice;
