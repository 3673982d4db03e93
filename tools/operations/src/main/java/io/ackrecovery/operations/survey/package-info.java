/** Finds and reads the logs of a Pulsar cluster without its brokers. This package is no API. */
package io.ackrecovery.operations.survey;
