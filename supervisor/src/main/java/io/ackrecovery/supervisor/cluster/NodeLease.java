package io.ackrecovery.supervisor.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * Permits for one node. Valid for {@code lease-term} from when the node sent the answered report, so that clocks of different nodes are
 * never compared.
 *
 * @param node the receiver
 * @param epoch increases with each governor
 * @param governor distinguishes governors of the same epoch
 * @param grant increases with each lease of a governor
 * @param answers number of the latest report that the governor had received from this node
 * @param permits concurrent attempts of recoveries that have not failed
 * @param retries concurrent attempts of recoveries that have failed, in addition
 * @param retriesPerSecond retries that may start per second
 * @param start the retries that a node without fixed limits starts with, instead of the limits above
 */
record NodeLease(
        String node,
        long epoch,
        long governor,
        long grant,
        long answers,
        int permits,
        int retries,
        double retriesPerSecond,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int start)
        implements ClusterMessage {}
