package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Damage that was found after Pulsar's reader had failed.
 *
 * @param spared the managed ledgers of the topics that load without the damaged system topic. Read only once: on a
 *     stock broker, no other topic could load and write an index
 */
record KnownDamage(SnapshotDamage damage, CompletableFuture<Set<String>> spared) {

    /**
     * False in case of doubt; never waits. The reader may have failed for another reason: Pulsar drops a lost last
     * ledger, and with {@code autoSkipNonRecoverableData} it skips the others.
     */
    boolean stopsReader(String managedLedger, boolean autoSkip) {
        return !autoSkip
                && damage.part() == Part.MESSAGES
                && spared.isDone()
                && !spared.isCompletedExceptionally()
                && !spared.getNow(Set.of()).contains(managedLedger);
    }

    /** Keeps the spared topics if they still apply. */
    KnownDamage updatedBy(KnownDamage later) {
        return damage.managedLedger().equals(later.damage.managedLedger()) && !spared.isCompletedExceptionally()
                ? new KnownDamage(later.damage, spared)
                : later;
    }
}
