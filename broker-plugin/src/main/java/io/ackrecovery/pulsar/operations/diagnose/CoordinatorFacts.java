package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import java.util.List;

/**
 * What the coordinators of one broker say. Brokers exchange this as JSON.
 *
 * @param recoveries the unfinished recoveries of the coordinators
 * @param transactions the requested transactions whose coordinator is ready
 */
record CoordinatorFacts(List<RecoveryFacts> recoveries, List<TransactionLookup.Known> transactions) {

    static final CoordinatorFacts NONE = new CoordinatorFacts(List.of(), List.of());
}
