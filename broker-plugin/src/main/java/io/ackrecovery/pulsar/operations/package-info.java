/**
 * What operators use: the admin API and its tools. They stand on the replay, which imports nothing from here.
 * {@code Wiring} joins both halves, and {@code Tools} turns off a {@code Tool} that this release of Pulsar cannot run.
 */
package io.ackrecovery.pulsar.operations;
