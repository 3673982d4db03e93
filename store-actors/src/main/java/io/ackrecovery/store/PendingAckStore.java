package io.ackrecovery.store;

import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoveryFactory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** @deprecated use {@link RecoveryService}, or {@link LogRecovery#factory} */
@Deprecated
public final class PendingAckStore {

    private PendingAckStore() {}

    public static RecoveryFactory<PendingAckRecovery> factory(PendingAckLogs logs, StoreSettings settings) {
        return LogRecovery.factory(logs, settings);
    }

    static PendingAckTarget adapt(ReplayTarget target) {
        Objects.requireNonNull(target, "target");
        return new PendingAckTarget() {
            @Override
            public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
                return target.apply(entries.stream().map(ReplayEntry::new).toList());
            }

            @Override
            public Optional<TopicPosition> settled() {
                return target.settled();
            }

            @Override
            public Optional<Appended> appended() {
                return target.appended().map(former -> new Appended(former.upTo(), former.highestAcked()));
            }
        };
    }
}
