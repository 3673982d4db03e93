/**
 * Decides which attempts may run. {@code Permits} limits them, with separate permits for retries, so that a recovery that has not failed
 * never waits for one that has. An attempt that hangs loses its permit if others wait. {@code OutageBreaker} detects an outage, in
 * which only a few retries begin before {@code backoff.max}. In a cluster, the governor leases permits to the nodes.
 */
package io.ackrecovery.supervisor.permit;
