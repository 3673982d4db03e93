package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Looks for evidence that only one entry cannot be read: all its bookies are registered, and each of them returns
 * another entry on a direct request. Reading the other entry with a ledger handle is not sufficient, because the handle
 * accepts the response of any bookie, and the missing copy may be on one that hangs.
 *
 * @param stillNeeded see {@link BookKeeperLog#stillNeeded}
 */
record LossEvidence(
        org.apache.bookkeeper.client.api.BookKeeper anyClient,
        LedgerChain chain,
        Function<Ledger, CompletableFuture<Optional<Ledger>>> stillNeeded) {

    /** How long a bookie may take before the others are asked for the entry itself, and how long these may take. */
    private static final long SLOW_MILLIS = 1_000;

    /** An entry on exactly the same bookies as another one. */
    record Neighbour(List<BookieId> bookies, long entry) {

        /**
         * The farthest such entry in the same ensemble, because damage often affects adjacent entries. Empty if there
         * is none.
         *
         * @param metadata of a closed ledger that contains the entry
         */
        static Optional<Neighbour> of(LedgerMetadata metadata, long entry) {
            int ensemble = metadata.getEnsembleSize();
            long firstOfEnsemble = metadata.getAllEnsembles().floorKey(entry);
            Long nextEnsemble = metadata.getAllEnsembles().higherKey(entry);
            long end = nextEnsemble == null ? metadata.getLastEntryId() : nextEnsemble - 1;
            long step = metadata.getWriteQuorumSize() == ensemble ? 1 : ensemble;
            long first = entry - (entry - firstOfEnsemble) / step * step;
            long last = entry + (end - entry) / step * step;
            long farthest = entry - first > last - entry ? first : last;
            return farthest == entry
                    ? Optional.empty()
                    : Optional.of(new Neighbour(Bookies.of(metadata, entry), farthest));
        }
    }

    /** Empty in case of doubt. Fails with {@link LogUnavailable} if neither entry can be read. */
    CompletableFuture<Optional<String>> against(LogPosition position) {
        Ledger ledger = chain.ledger(position.ledgerId());
        boolean exists = ledger != null && position.entryId() >= 0 && position.entryId() < ledger.entries();
        if (!(anyClient instanceof BookKeeper client) || !exists) {
            return none();
        }
        return isOnBookiesOnly(ledger).thenCompose(onBookies -> onBookies ? against(client, position) : none());
    }

    private CompletableFuture<Optional<String>> against(BookKeeper client, LogPosition position) {
        return Stages.call(() -> client.getLedgerMetadata(position.ledgerId()))
                .thenCompose(metadata -> registered(client, metadata, position))
                .exceptionally(failure -> Optional.empty())
                .thenCompose(neighbour -> neighbour
                        .map(found -> unlessReadable(read(client, found, position.ledgerId()), client, found, position))
                        .orElseGet(LossEvidence::none));
    }

    /**
     * One bookie may have returned while another fails or hangs. A failed check would then keep the replay from a
     * readable copy, and offer its ledger for a skip.
     */
    private static CompletableFuture<Optional<String>> unlessReadable(
            CompletableFuture<Optional<String>> check, BookKeeper client, Neighbour neighbour, LogPosition position) {
        return check.handle((evidence, failure) -> failure == null)
                .completeOnTimeout(false, SLOW_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(answered -> answered
                        ? check
                        : isReadable(client, neighbour.bookies(), position)
                                .thenCompose(readable -> readable ? none() : check));
    }

    private static CompletableFuture<Boolean> isReadable(BookKeeper client, List<BookieId> bookies, LogPosition entry) {
        CompletableFuture<Boolean> readable = new CompletableFuture<>();
        Stages.forEach(
                        bookies,
                        bookies.size(),
                        bookie -> Bookies.read(client, bookie, entry).thenApply(bytes -> readable.complete(true)))
                .whenComplete((all, failure) -> readable.complete(false));
        return readable.completeOnTimeout(false, SLOW_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Optional<String>> none() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** A copy in tiered storage may have the entry even if the bookies have lost it. */
    private CompletableFuture<Boolean> isOnBookiesOnly(Ledger ledger) {
        return Stages.call(() -> stillNeeded.apply(ledger))
                .thenApply(needed ->
                        needed.filter(listed -> listed.offloaded().isEmpty()).isPresent())
                .exceptionally(failure -> false);
    }

    /** Also empty for a ledger that is not closed: finding its last entry requires reads, which may be what fails. */
    private static CompletableFuture<Optional<Neighbour>> registered(
            BookKeeper client, LedgerMetadata metadata, LogPosition position) {
        Optional<Neighbour> neighbour =
                metadata.isClosed() ? Neighbour.of(metadata, position.entryId()) : Optional.empty();
        return Bookies.registered(client)
                .thenApply(registered -> neighbour.filter(found -> registered.containsAll(found.bookies())));
    }

    private CompletableFuture<Optional<String>> read(BookKeeper client, Neighbour neighbour, long ledger) {
        LogPosition entry = new LogPosition(ledger, neighbour.entry());
        List<Supplier<CompletableFuture<Void>>> reads = neighbour.bookies().stream()
                .<Supplier<CompletableFuture<Void>>>map(
                        bookie -> () -> Bookies.read(client, bookie, entry).thenAccept(bytes -> {}))
                .toList();
        return Stages.all(reads)
                .thenApply(done -> Optional.of("entry " + entry + " on the same bookies " + neighbour.bookies()
                        + " was read from each of them, and all are registered"))
                .exceptionallyCompose(failure -> {
                    Throwable cause = FailureClassifier.unwrap(failure);
                    return CompletableFuture.failedFuture(new LogUnavailable(
                            "log " + chain.log() + ": cannot read entry " + entry + " from each of its bookies "
                                    + neighbour.bookies() + ": " + cause.getMessage(),
                            cause));
                });
    }
}
