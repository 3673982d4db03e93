package io.ackrecovery.pulsar.pendingack;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.StoredKeys;
import io.ackrecovery.pulsar.subscriptions.SubscriptionName;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteLedgerCallback;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a log that a load has created again while its subscription was being deleted, as the replacement after a
 * {@link FailedDeletion} can. Pulsar deletes the log before the cursor, and does not look at the log afterwards.
 */
final class OrphanLog {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanLog.class);

    private OrphanLog() {}

    /**
     * Must be the last step in the close of an open log, because the next load of that log waits for that close. A load
     * on another broker would not, so the topic must be open. Never fails.
     */
    static CompletableFuture<Void> deleteIfLeftBy(LiveSubscription live) {
        // Pulsar keeps the log of a non-durable subscription, which never has a stored cursor.
        if (!FailedDeletion.isRemoved(live)
                || !live.subscription().getCursor().isDurable()
                || live.topic().isClosingOrDeleting()) {
            return completedFuture(null);
        }
        return Stages.call(live.log()::find)
                .thenCompose(found -> found.flatMap(TopicLog::known)
                        .map(config -> hasCursor(live)
                                .thenCompose(has -> has || live.topic().isClosingOrDeleting()
                                        ? completedFuture(null)
                                        : delete(live, config)))
                        .orElseGet(() -> completedFuture(null)))
                .exceptionally(failure -> {
                    LOG.warn(
                            "Cannot delete the log of a deleted subscription: log={} cause={}",
                            live.log().name(),
                            Causes.text(failure));
                    return null;
                });
    }

    /** Whether any subscription with this log name is stored. */
    private static CompletableFuture<Boolean> hasCursor(LiveSubscription live) {
        SubscriptionName own = SubscriptionName.of(live.subscription());
        List<SubscriptionName> names =
                Stream.concat(Stream.of(own), own.withSameLog().stream()).toList();
        return Stages.forEach(
                        names,
                        names.size(),
                        name -> StoredKeys.exists(live.broker().getLocalMetadataStore(), name.cursorPath()))
                .thenApply(exists -> exists.contains(true));
    }

    private static CompletableFuture<Void> delete(LiveSubscription live, ManagedLedgerConfig config) {
        TopicLog log = live.log();
        LOG.info("Deleting the log of a deleted subscription: log={}", log.name());
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        DeleteLedgerCallback callback = new DeleteLedgerCallback() {
            @Override
            public void deleteLedgerComplete(@Nullable Object context) {
                deleted.complete(null);
            }

            @Override
            public void deleteLedgerFailed(ManagedLedgerException failure, @Nullable Object context) {
                deleted.completeExceptionally(failure);
            }
        };
        live.brokerService()
                .getManagedLedgerFactoryForTopic(log.logTopic(), config.getStorageClassName())
                .asyncDelete(log.name(), completedFuture(config), callback, null);
        return deleted;
    }
}
