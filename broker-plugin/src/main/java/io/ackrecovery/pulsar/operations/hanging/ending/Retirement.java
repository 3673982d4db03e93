package io.ackrecovery.pulsar.operations.hanging.ending;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.transaction.TxnID;

/** Makes sure that no future transaction gets an id: see {@link UnassignedIds}. */
interface Retirement {

    CompletableFuture<Void> retire(TxnID id);

    /** One jump for each coordinator. A counter has room for only a few hundred. Not thread-safe. */
    static Retirement shared(Coordinators coordinators, Collection<Ending> endings, long now) {
        List<TxnID> ids = endings.stream()
                .filter(Ending::retiresId)
                .map(ending -> ending.found().transaction())
                .toList();
        Map<Long, CompletableFuture<Void>> begun = new HashMap<>();
        return id -> !ids.contains(id)
                ? CompletableFuture.failedFuture(new Refusal(503, "an obstacle has gone meanwhile; repeat the command"))
                : begun.computeIfAbsent(
                        id.getMostSigBits(),
                        coordinator -> new UnassignedIds(
                                        coordinators,
                                        coordinator,
                                        ids.stream()
                                                .filter(each -> each.getMostSigBits() == coordinator)
                                                .map(TxnID::getLeastSigBits)
                                                .toList())
                                .retire(now));
    }
}
