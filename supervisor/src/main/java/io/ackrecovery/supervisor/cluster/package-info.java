/**
 * Coordinates the supervisors of several nodes with Pekko Cluster. The recovery governor, a cluster singleton, leases permits for attempts
 * to the nodes. Leases expire. A node without a lease continues on its own, so recovery never waits for the cluster.
 */
package io.ackrecovery.supervisor.cluster;
