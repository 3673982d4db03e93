package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The recoveries of a supervisor, sorted by id. */
final class RecoveryTable<R> {
    private final TreeMap<String, TrackedRecovery<R>> recoveries = new TreeMap<>();

    int size() {
        return recoveries.size();
    }

    TrackedRecovery<R> get(String id) {
        return recoveries.get(id);
    }

    void put(String id, TrackedRecovery<R> recovery) {
        recoveries.put(id, recovery);
    }

    void remove(String id) {
        recoveries.remove(id);
    }

    /** A copy, so that recoveries can be removed during an iteration. */
    List<String> ids() {
        return new ArrayList<>(recoveries.keySet());
    }

    void forEachSupervised(Consumer<SupervisedRecovery<R>> action) {
        for (TrackedRecovery<R> recovery : recoveries.values()) {
            if (recovery instanceof SupervisedRecovery<R> supervised) {
                action.accept(supervised);
            }
        }
    }

    SupervisorStatus status(String after, int limit, SupervisorSetup<R> setup) {
        NavigableMap<String, TrackedRecovery<R>> rest = recoveries.tailMap(after, false);
        List<RecoveryStatus> page =
                rest.values().stream().limit(limit).map(TrackedRecovery::status).toList();
        boolean more = !page.isEmpty()
                && recoveries.higherKey(page.get(page.size() - 1).id()) != null;
        PermitUse use = setup.permits().use();
        return new SupervisorStatus(
                page,
                recoveries.size(),
                setup.phases().now(),
                setup.outage().state(),
                setup.permits().limit(),
                use.inUse(),
                setup.permits().retryLimit(),
                use.retriesInUse(),
                more);
    }
}
