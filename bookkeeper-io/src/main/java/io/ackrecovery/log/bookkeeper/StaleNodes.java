package io.ackrecovery.log.bookkeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.loss.UsedLedger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.MetaStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the owner of an open log remove what a deleted Pulsar cluster has stored about a log of that name. Ignoring it is
 * not enough, because the new ledger ids catch up with the {@link StaleLedgers}. No method blocks or waits for a
 * removal, and none makes a request unless something is stale.
 *
 * @param metaStore metadata store of the managed ledger
 */
public record StaleNodes(ManagedLedger log, MetaStore metaStore) {

    private static final Logger LOG = LoggerFactory.getLogger(StaleNodes.class);

    public static StaleNodes of(LogParts open) {
        return new StaleNodes(open.managedLedger(), open.metaStore());
    }

    /** Returns those of the losses that can be this log's own, and removes the others from the store. */
    public Losses removeFrom(StoredLosses stored, Losses found) {
        if (found.equals(Losses.NONE)) {
            return found;
        }
        Losses own = ledgers().removeFrom(found);
        if (!own.equals(found)) {
            // What was stored after the read is not covered by the proof.
            remove("losses", () -> stored.update(log.getName(), latest -> latest.equals(found) ? own : latest));
        }
        return own;
    }

    /** Call this after {@link UsedLedger#read}. */
    public void removeFrom(UsedLedger used) {
        if (used.lastRead().stream().anyMatch(ledgers()::contains)) {
            remove("used-ledgers", used::clear);
        }
    }

    /**
     * Call this after the stale data was read. Removes nothing if the log has a later owner, who may have stored it.
     *
     * @param node names the data in the log line
     */
    public void remove(String node, Supplier<CompletableFuture<?>> removal) {
        Future<?> unused = StoredMetadata.listed(metaStore, log.getName())
                .thenCompose(stored -> StaleLedgers.isLastOwner(StoredMetadata.FORMAT.ledgers(log), stored.ledgers())
                        ? removal.get()
                                .thenRun(() -> LOG.info("Removed stale data: log={} node={}", log.getName(), node))
                        : completedFuture(null))
                .exceptionally(failure -> {
                    LOG.warn(
                            "Cannot remove stale data; unload the log to try again: log={} node={} cause={}",
                            log.getName(),
                            node,
                            FailureClassifier.unwrap(failure).toString());
                    return null;
                });
    }

    private StaleLedgers ledgers() {
        return StaleLedgers.ofOwner(
                StoredMetadata.FORMAT.ledgers(log), Positions.fromManagedLedger(log.getLastConfirmedEntry()));
    }
}
