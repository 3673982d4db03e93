package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata.Written;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.operations.bookies.EmptiedBookieSearch.Cookie;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * Asks the bookies that are younger than a ledger whether they have their copies of it. Changes nothing.
 *
 * @param emptiedBefore the ids of the bookies that the previous search has found
 * @param undecided collects, from any thread, the bookies that lack an entry which a silent one may have
 * @param silent collects those that have not answered, which are not asked again
 */
record LackingCopies(
        CopyChecks checks,
        StoredMetadata stored,
        List<Cookie> cookies,
        List<String> emptiedBefore,
        Set<Cookie> undecided,
        Set<Cookie> silent) {

    private static final int AT_ONCE = 4;

    /**
     * One entry that belongs on a bookie.
     *
     * @param isCertain false if the ledger may end before it
     */
    private record Sample(Cookie cookie, long entry, boolean isCertain) {}

    private record Answer(Sample sample, Copy own, List<Copy> all) {
        boolean hasOtherCopy() {
            return all.stream().anyMatch(Copy::isReadable);
        }

        boolean lacks() {
            return own.isMissing() && (sample.isCertain() || all.stream().anyMatch(Copy::exists) || own.isUnknown());
        }
    }

    List<Cookie> youngerThan(LedgerMetadata ledger) {
        return cookies.stream()
                .filter(cookie -> cookie.written() > ledger.getCtime())
                .toList();
    }

    CompletableFuture<EmptiedBookies> of(LedgerMetadata ledger) {
        List<Cookie> younger = youngerThan(ledger).stream()
                .filter(cookie -> !silent.contains(cookie))
                .filter(cookie -> ledger.getAllEnsembles().values().stream()
                        .anyMatch(ensemble -> ensemble.contains(cookie.bookie())))
                .toList();
        if (younger.stream().allMatch(Cookie::isRunning)) {
            return of(ledger, younger);
        }
        // A stopped bookie cannot be asked. But if the ledger has named it before its cookie existed, it was formatted.
        return changedAt(ledger)
                .thenCompose(changed -> of(
                        ledger,
                        younger.stream()
                                .filter(cookie -> cookie.isRunning()
                                        || cookie.written() > changed
                                        || emptiedBefore.contains(
                                                cookie.bookie().getId()))
                                .toList()));
    }

    /** When the metadata of the ledger was last written, in milliseconds since 1970. */
    private CompletableFuture<Long> changedAt(LedgerMetadata ledger) {
        return BookKeeperMetadata.of(checks.client())
                .ledger(ledger.getLedgerId())
                .thenApply(found -> found.map(Written::modified).orElse(Long.MAX_VALUE));
    }

    private CompletableFuture<EmptiedBookies> of(LedgerMetadata ledger, List<Cookie> suspects) {
        List<Sample> samples = suspects.stream()
                .flatMap(cookie ->
                        ledger.getAllEnsembles().keySet().stream().flatMap(first -> samples(ledger, cookie, first)))
                .distinct()
                .toList();
        return Stages.forEach(samples, AT_ONCE, sample -> ask(ledger, sample)).thenCompose(answers -> {
            List<Answer> lacking = answers.stream().filter(Answer::lacks).toList();
            answers.stream()
                    .filter(answer -> !answer.own().isAnswer())
                    .forEach(answer -> silent.add(answer.sample().cookie()));
            return (lacking.isEmpty() ? completedFuture(EmptiedBookies.NONE) : describe(ledger, lacking))
                    .thenCombine(cut(ledger, !lacking.isEmpty()), EmptiedBookies::plus);
        });
    }

    /**
     * The bookie's first entry of a fragment, which a lost disk takes, and one of its last, which a refill brings last.
     * If the ack quorum is below the write quorum, a bookie that is simply new can lack the last ones.
     */
    private static Stream<Sample> samples(LedgerMetadata ledger, Cookie cookie, long first) {
        Long next = ledger.getAllEnsembles().higherKey(first);
        long last = next == null ? ledger.getLastEntryId() : next - 1;
        Stream<Long> starts = ledger.getAckQuorumSize() < ledger.getWriteQuorumSize() && !cookie.wasKept()
                ? Stream.of(first)
                : Stream.of(first, Math.max(first, last - Striping.stripes(ledger) + 1));
        return starts.flatMap(from ->
                        Striping.firstOn(ledger, cookie.bookie(), from).stream().boxed())
                .map(entry -> new Sample(cookie, entry, entry <= last));
    }

    private CompletableFuture<Answer> ask(LedgerMetadata ledger, Sample sample) {
        CompletableFuture<Copy> onBookie = sample.cookie().isRunning()
                ? checks.copy(ledger, sample.cookie().bookie(), sample.entry())
                : completedFuture(Copy.none(Reply.NO_LEDGER));
        return onBookie.thenCompose(own -> own.isMissing() && (sample.isCertain() || !ledger.isClosed())
                ? askAll(ledger, Striping.bookiesOf(ledger, sample.entry()), sample.entry())
                        .thenApply(all -> {
                            if (!all.stream().allMatch(Copy::isAnswer)) {
                                undecided.add(sample.cookie());
                            }
                            return new Answer(sample, own, all);
                        })
                : completedFuture(new Answer(sample, own, List.of())));
    }

    private CompletableFuture<List<Copy>> askAll(LedgerMetadata ledger, List<BookieId> bookies, long entry) {
        return Stages.forEach(bookies, bookies.size(), bookie -> checks.copy(ledger, bookie, entry));
    }

    private CompletableFuture<EmptiedBookies> describe(LedgerMetadata ledger, List<Answer> lacking) {
        List<Cookie> emptied =
                lacking.stream().map(answer -> answer.sample().cookie()).toList();
        List<Cookie> unprotected =
                emptied.stream().filter(cookie -> !cookie.wasKept()).toList();
        List<BookieId> lastEnsemble = ledger.getAllEnsembles().lastEntry().getValue();
        boolean canBeCut = unprotected.stream().map(Cookie::bookie).anyMatch(lastEnsemble::contains);
        LedgerOwner owner = new LedgerOwner(ledger);
        boolean hasCopy = lacking.stream().allMatch(Answer::hasOtherCopy);
        return owner.needsLedger(stored, checks.store())
                .thenApply(isNeeded -> !isNeeded
                        ? EmptiedBookies.NONE
                        : new EmptiedBookies(
                                ids(emptied),
                                ids(unprotected),
                                1,
                                hasCopy ? 0 : 1,
                                canBeCut && !ledger.isClosed() ? List.of(owner.name()) : List.of(),
                                List.of(),
                                null));
    }

    /** Names the ledger if a copy goes on after its end. If it was cut near its start, no bookie lacks any of the rest. */
    private CompletableFuture<EmptiedBookies> cut(LedgerMetadata ledger, boolean lacksCopy) {
        long first = ledger.getAllEnsembles().lastKey();
        List<BookieId> ensemble = ledger.getEnsembleAt(first);
        boolean isSuspect = ledger.isClosed()
                && (lacksCopy || ledger.getLastEntryId() < first + ensemble.size())
                && youngerThan(ledger).stream()
                        .anyMatch(cookie -> !cookie.wasKept() && ensemble.contains(cookie.bookie()));
        return askAll(ledger, isSuspect ? ensemble : List.of(), BookieProtocol.LAST_ADD_CONFIRMED)
                .thenApply(ends -> ends.stream().anyMatch(end -> end.entry() > ledger.getLastEntryId())
                        ? new EmptiedBookies(
                                List.of(), List.of(), 0, 0, List.of(), List.of(new LedgerOwner(ledger).name()), null)
                        : EmptiedBookies.NONE);
    }

    private static List<String> ids(List<Cookie> cookies) {
        return cookies.stream().map(cookie -> cookie.bookie().getId()).toList();
    }
}
