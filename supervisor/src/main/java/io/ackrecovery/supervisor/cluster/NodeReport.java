package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.permit.PermitUse;
import java.util.List;

/**
 * A node's report to the governor.
 *
 * @param node random id of the node's supervisor; stays the same when the node rejoins
 * @param address the node's address in the cluster
 * @param number increases with each report of this node
 * @param use permit use
 * @param epoch the highest epoch seen in a lease; 0 if there was none
 * @param governor the governor that sent that lease
 * @param grant the latest confirmed lease of that governor
 * @param outcomes results of attempts
 * @param departed addresses of nodes that have left the cluster, as far as this node remembers
 */
record NodeReport(
        String node,
        String address,
        long number,
        PermitUse use,
        long epoch,
        long governor,
        long grant,
        Outcomes outcomes,
        List<String> departed) {

    NodeReport {
        use = use == null ? new PermitUse(0, 0, 0, 0, 0, 0) : use;
        outcomes = outcomes == null ? Outcomes.NONE : outcomes;
        departed = departed == null ? List.of() : List.copyOf(departed);
    }

    /** @param failing the count of the node's {@link OutcomeGauge} */
    record Outcomes(int failing) {
        static final Outcomes NONE = new Outcomes(0);
    }
}
