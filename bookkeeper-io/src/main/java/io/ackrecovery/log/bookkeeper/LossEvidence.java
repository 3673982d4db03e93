package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.LossCheck;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Digests;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.CopyReads;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.checksum.DigestManager;

/**
 * Looks for evidence that only one entry cannot be read: all its bookies are registered, and each of them confirms the
 * loss in a {@link LossCheck}. A ledger handle could not show that, because it reports the response of one bookie, and
 * an intact copy may be on another one that hangs. The requests bypass the windows, so they are always sent.
 *
 * @param stillNeeded see {@link BookKeeperLog#stillNeeded}
 */
record LossEvidence(
        LedgerOpener opener, LedgerChain chain, Function<Ledger, CompletableFuture<Optional<Ledger>>> stillNeeded) {

    /** An entry on exactly the same bookies as another one. */
    record Neighbour(List<BookieId> bookies, long entry) {

        /**
         * The farthest such entry in the same ensemble, because damage often affects adjacent entries. Empty if there
         * is none.
         *
         * @param metadata of a closed ledger that contains the entry
         */
        static Optional<Neighbour> of(LedgerMetadata metadata, long entry) {
            long firstOfEnsemble = metadata.getAllEnsembles().floorKey(entry);
            Long nextEnsemble = metadata.getAllEnsembles().higherKey(entry);
            long end = nextEnsemble == null ? metadata.getLastEntryId() : nextEnsemble - 1;
            long step = Striping.stripes(metadata);
            long first = entry - (entry - firstOfEnsemble) / step * step;
            long last = entry + (end - entry) / step * step;
            long farthest = entry - first > last - entry ? first : last;
            return farthest == entry
                    ? Optional.empty()
                    : Optional.of(new Neighbour(Striping.bookiesOf(metadata, entry), farthest));
        }
    }

    /** Empty in case of doubt. Fails with {@link LogUnavailable} if a bookie returns neither entry. */
    CompletableFuture<Optional<String>> against(LogPosition position) {
        Ledger ledger = chain.ledger(position.ledgerId());
        boolean exists = ledger != null && position.entryId() >= 0 && position.entryId() < ledger.entries();
        if (!(opener.client() instanceof BookKeeper client) || !exists) {
            return none();
        }
        return isOnBookiesOnly(ledger).thenCompose(onBookies -> onBookies ? against(client, position) : none());
    }

    private CompletableFuture<Optional<String>> against(BookKeeper client, LogPosition position) {
        return Stages.call(() -> client.getLedgerMetadata(position.ledgerId()))
                .thenApply(Optional::of)
                .exceptionally(failure -> Optional.empty())
                .thenCompose(metadata ->
                        metadata.map(found -> against(client, found, position)).orElseGet(LossEvidence::none));
    }

    private CompletableFuture<Optional<String>> against(
            BookKeeper client, LedgerMetadata metadata, LogPosition position) {
        Optional<DigestManager> digests = Digests.of(position.ledgerId(), metadata, opener.config());
        return Stages.call(() -> registered(client, metadata, position))
                .exceptionally(failure -> Optional.empty())
                .thenCompose(neighbour -> neighbour.isPresent() && digests.isPresent()
                        ? check(new CopyReads(client, position.ledgerId(), digests), position, neighbour.get())
                        : none());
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
        return RegisteredBookies.running(client)
                .thenApply(registered -> neighbour.filter(found -> registered.containsAll(found.bookies())));
    }

    private CompletableFuture<Optional<String>> check(CopyReads reads, LogPosition position, Neighbour neighbour) {
        LogPosition other = new LogPosition(position.ledgerId(), neighbour.entry());
        Set<Reply> replies = ConcurrentHashMap.newKeySet();
        LossCheck<BookieId> check = new LossCheck<>(
                bookie -> reads.reply(bookie, position.entryId()).whenComplete((reply, never) -> replies.add(reply)),
                bookie -> reads.reply(bookie, other.entryId()));
        String evidence = "entry " + other + " on the same bookies " + neighbour.bookies()
                + " was read from each of them, and all are registered";
        return check.of(neighbour.bookies()).thenCompose(finding -> switch (finding) {
            case READABLE -> none();
            case LOST ->
                replies.contains(Reply.DISCONNECTED)
                        ? ofBrokenConnection(reads.client(), evidence)
                        : CompletableFuture.completedFuture(Optional.of(evidence));
            case UNKNOWN ->
                CompletableFuture.failedFuture(new LogUnavailable(
                        "log " + chain.log() + ": cannot read entry " + position + ", and one of its bookies "
                                + neighbour.bookies() + " does not answer, or cannot read entry " + other + " either",
                        null));
        });
    }

    /**
     * An entry above the frame size blocks the owner of its log until an operator raises that size or skips the entry.
     * A client without a frame size has failed for another reason, which says nothing about the entry.
     */
    private static CompletableFuture<Optional<String>> ofBrokenConnection(BookKeeper client, String evidence) {
        int frame = new BookKeeperAdmin(client).getConf().getNettyMaxFrameSizeBytes();
        return frame == Integer.MAX_VALUE
                ? CompletableFuture.failedFuture(new LogUnavailable(
                        "the connection breaks at this entry, which may not fit into the memory of this process", null))
                : CompletableFuture.completedFuture(Optional.of("it may be intact, but larger than the client's "
                        + frame + " bytes (maxMessageSize, nettyMaxFrameSizeBytes): " + evidence));
    }
}
