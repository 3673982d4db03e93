/** Carries out the decision of an operator, if the ruling allows it. */
package io.ackrecovery.pulsar.hanging.ending;
