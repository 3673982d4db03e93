package io.ackrecovery.log.internal.offload;

import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.NullLedgerOffloader;
import org.apache.pulsar.common.policies.data.OffloadPolicies;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;
import org.apache.pulsar.common.policies.data.OffloadedReadPriority;
import org.jspecify.annotations.Nullable;

/** Which ledgers are read from tiered storage, and its name in failures, statuses and metrics. */
public final class TieredStorage {
    private static final String PREFIX = "tiered-storage";
    private static final int MAX_CAUSES = 20;

    /** A link in the causes of a failure, so that the name survives when the failure is wrapped or rewritten. */
    private static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;

        Failure(String storage, @Nullable Throwable cause) {
            super(storage, cause, false, false);
        }
    }

    private TieredStorage() {}

    public static boolean hasOffloader(ManagedLedgerConfig config) {
        return config.getLedgerOffloader() != null && !(config.getLedgerOffloader() instanceof NullLedgerOffloader);
    }

    /**
     * A hash of the offloader's policies, which contain secrets. The offloader itself would not show a change: a topic with
     * its own offload policy gets a new one at each load, and at each update of any policy.
     */
    public static int settingsOf(ManagedLedgerConfig config) {
        return hasOffloader(config)
                        && config.getLedgerOffloader().getOffloadPolicies() instanceof OffloadPoliciesImpl policies
                ? policies.hashCode()
                : 0;
    }

    /** The copy in tiered storage, if a managed ledger would read it instead of the bookies. */
    public static Optional<Offloaded> preferredCopy(Ledger ledger, ManagedLedgerConfig config) {
        return ledger.offloaded().filter(copy -> copy.only() || (hasOffloader(config) && !prefersBookies(config)));
    }

    private static boolean prefersBookies(ManagedLedgerConfig config) {
        OffloadPolicies policies = config.getLedgerOffloader().getOffloadPolicies();
        return policies != null
                && policies.getManagedLedgerOffloadedReadPriority() == OffloadedReadPriority.BOOKKEEPER_FIRST;
    }

    /** As {@code tiered-storage/BUCKET}. Some offloaders, such as that for file systems, have no bucket. */
    public static String nameOf(Offloaded copy) {
        String bucket = copy.driverMetadata().getOrDefault("bucket", "");
        return bucket.isEmpty() ? PREFIX : PREFIX + "/" + bucket;
    }

    /** False for the id of a bookie. */
    public static boolean isName(String storage) {
        return storage.equals(PREFIX) || storage.startsWith(PREFIX + "/");
    }

    /** A cause by which {@link #of} finds the storage. */
    public static Throwable cause(String storage, @Nullable Throwable ofOffloader) {
        return new Failure(storage, ofOffloader);
    }

    /** The tiered storage at which a read has failed; empty for any other failure. */
    public static Optional<String> of(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(Failure.class::isInstance)
                .findFirst()
                .map(Throwable::getMessage);
    }
}
