package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.writes.LogProperties;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the approved gaps of a log in a property of its managed ledger, where later owners find them. */
final class StoredApprovals {

    static final String PROPERTY = "ack-recovery.approved-gaps";

    private static final Logger LOG = LoggerFactory.getLogger(StoredApprovals.class);

    private StoredApprovals() {}

    /** Ignores a malformed property; the replay then stops at its losses again. */
    static ApprovedGaps read(String log, Map<String, String> properties, LogPosition markDelete) {
        String text = properties.get(PROPERTY);
        if (text == null) {
            return ApprovedGaps.NONE;
        }
        try {
            return ApprovedGaps.parse(text).after(markDelete);
        } catch (IllegalArgumentException malformed) {
            LOG.warn("Ignoring malformed approved gaps: log={} property={}: {}", log, PROPERTY, malformed.getMessage());
            return ApprovedGaps.NONE;
        }
    }

    static CompletableFuture<Void> write(ManagedLedger managedLedger, ApprovedGaps gaps) {
        return LogProperties.set(managedLedger, PROPERTY, gaps.toText());
    }
}
