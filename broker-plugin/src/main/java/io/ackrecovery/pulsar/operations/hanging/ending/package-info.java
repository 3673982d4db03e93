/** Carries out the decision of an operator, if the ruling allows it. */
package io.ackrecovery.pulsar.operations.hanging.ending;
