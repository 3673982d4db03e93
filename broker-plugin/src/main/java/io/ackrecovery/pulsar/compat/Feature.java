package io.ackrecovery.pulsar.compat;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What needs a {@link Member}: a recovery, or an optional part of one. */
public enum Feature {
    PENDING_ACK_RECOVERY("recovery of subscriptions", null),
    CHECKPOINTS("checkpoints", PENDING_ACK_RECOVERY),
    KEEPING_ACKS("keeping the acknowledgements of a coordinator's lost transactions", PENDING_ACK_RECOVERY),
    PENDING_ACK_METRICS("metrics of batched pending-ack writes", PENDING_ACK_RECOVERY),
    GATHERING("requests to other brokers", PENDING_ACK_RECOVERY),
    DISPATCHER_DIAGNOSIS("diagnosis of dispatchers", PENDING_ACK_RECOVERY),
    CONNECTION_DIAGNOSIS("diagnosis of connections to bookies", PENDING_ACK_RECOVERY),
    COORDINATOR_RECOVERY("recovery of coordinators", null),
    COORDINATOR_METRICS("metrics of batched coordinator writes", COORDINATOR_RECOVERY),
    METADATA_SYNC("syncing with ZooKeeper before a read of kept ids", COORDINATOR_RECOVERY),
    GIVEN_UP_END("guard given-up-end", COORDINATOR_RECOVERY),
    BUFFER_RECOVERY("recovery of transaction buffers", null),
    STORING_WHILE_STOPPED("storing messages while a recovery has stopped", BUFFER_RECOVERY),
    SHARED_SNAPSHOT_READS("shared snapshot reads of topics without transactions", BUFFER_RECOVERY),
    SNAPSHOT_AFTER_REPLAY("snapshots of idle topics after a replay", BUFFER_RECOVERY),
    ABORTS_OF_LOST_LEDGERS("keeping aborts whose markers were in a lost ledger", BUFFER_RECOVERY),
    LASTING_SINGLE_READS("keeping batch reads of repaired topics off after an update of policies", BUFFER_RECOVERY);

    private final String text;
    private final @Nullable Feature partOf;

    Feature(String text, @Nullable Feature partOf) {
        this.text = text;
        this.partOf = partOf;
    }

    Stream<Feature> optionalParts() {
        return Stream.of(values()).filter(feature -> feature.partOf == this);
    }

    @Override
    public String toString() {
        return text;
    }
}
