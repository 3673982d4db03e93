package io.ackrecovery.cli.audit;

import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import io.ackrecovery.log.bookkeeper.TopicSnapshot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A topic whose snapshot is missing or may be lost; the components are fields of the JSON document, see {@code
 * docs/json.md}.
 *
 * @param losses empty if the snapshot is only missing
 * @param needsMark whether the topic may have transactions that the plug-in would overlook without the snapshot topic
 * @param toRepair see {@link CauseReport}
 */
record SnapshotReport(List<Loss> losses, boolean needsMark, boolean terminated, List<String> toRepair) {

    /** @param topic the snapshot topic, or its partition */
    record Loss(String topic, long ledger, Part part) {

        Loss {
            Objects.requireNonNull(topic, "topic");
            Objects.requireNonNull(part, "part");
        }
    }

    SnapshotReport {
        losses = List.copyOf(losses);
        toRepair = toRepair == null ? List.of() : List.copyOf(toRepair);
    }

    /** Null if the snapshot is intact. */
    static @Nullable SnapshotReport of(TopicSnapshot snapshot, boolean mayHaveTransactions, List<String> toRepair) {
        if (snapshot.position().isPresent() && snapshot.damage().isEmpty()) {
            return null;
        }
        return new SnapshotReport(
                snapshot.damage().stream()
                        .map(damage -> new Loss(damage.topic(), damage.ledger(), damage.part()))
                        .toList(),
                mayHaveTransactions && !snapshot.marked() && snapshot.position().isEmpty(),
                snapshot.terminated(),
                toRepair);
    }
}
