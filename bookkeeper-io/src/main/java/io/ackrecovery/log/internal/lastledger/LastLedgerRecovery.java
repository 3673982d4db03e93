package io.ackrecovery.log.internal.lastledger;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.lastledger.EndRuling.Verdict;
import io.ackrecovery.log.internal.loss.Copies;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import io.ackrecovery.log.internal.loss.LedgerEnd;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.versioning.Versioned;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps BookKeeper from cutting the open ledger of a log on the word of a bookie that has come back empty. It collects
 * the facts for an {@link EndRuling} and obeys it. Asks no bookie unless the cookies give a reason.
 */
public record LastLedgerRecovery(BookKeeper client, String log) {

    private static final Logger LOG = LoggerFactory.getLogger(LastLedgerRecovery.class);

    /** A bookie that hangs must not use up the time of an attempt, because the others may suffice. */
    private static final long SILENT_AFTER_SECONDS = 5;

    /** Collects the facts, and changes nothing. Makes no request for a closed ledger. */
    public CompletableFuture<EndRuling> examine(LedgerMetadata ledger) {
        if (ledger.isClosed()) {
            return completedFuture(new EndRuling(ledger, List.of(), Map.of()));
        }
        LedgerCopies copies = new LedgerCopies(client, ledger);
        return younger(copies)
                .thenCompose(younger -> ask(younger, copies::last).thenCompose(answers -> {
                    EndRuling first = new EndRuling(ledger, younger, answers);
                    if (first.emptied().isEmpty()) {
                        return completedFuture(first);
                    }
                    List<BookieId> others = lastEnsemble(ledger).stream()
                            .filter(bookie -> !younger.contains(bookie))
                            .toList();
                    return ask(others, copies::last).thenApply(all -> {
                        all.putAll(answers);
                        return new EndRuling(ledger, younger, all);
                    });
                }));
    }

    /** Fails with {@link LogUnavailable} if the log must not be opened yet. Changes nothing. */
    public CompletableFuture<Void> requireRecoverable(EndRuling ruling) {
        return ruling.verdict() == Verdict.WAIT ? failedFuture(unavailable(ruling, null)) : completedFuture(null);
    }

    /**
     * Like {@link #requireRecoverable}, and closes the ledger if its copies show the end. Only for the owner, before it
     * opens the log.
     */
    public CompletableFuture<Void> recover(EndRuling ruling) {
        if (ruling.verdict() != Verdict.FROM_COPIES) {
            return requireRecoverable(ruling);
        }
        return LedgerEnd.beginRecovery(client, ruling.ledger().getLedgerId())
                .thenCompose(current -> close(ruling, current))
                .exceptionallyCompose(failure -> failedFuture(unavailable(ruling, failure)));
    }

    /** Fences only the sound bookies: the others are no ack quorum, so the writer can confirm nothing more. */
    private CompletableFuture<Void> close(EndRuling ruling, Versioned<LedgerMetadata> current) {
        LedgerMetadata ledger = current.getValue();
        if (ledger.isClosed()
                || !ledger.getAllEnsembles().equals(ruling.ledger().getAllEnsembles())) {
            return failedFuture(new IllegalStateException("another client has changed the ledger"));
        }
        Copies copies = new LedgerCopies(client, ledger);
        List<BookieId> sound = ruling.sound();
        return requireAll(sound, copies::fence)
                .thenApply(lastEntries -> LedgerEnd.of(ledger, 0, lastEntries))
                .thenCompose(end -> lastWithoutHole(copies, sound, end)
                        .thenCompose(last -> length(copies, last)
                                .thenCompose(bytes -> LedgerEnd.close(client, current, last, bytes)))
                        .thenCompose(closed -> onClosed(ruling, closed.getValue(), end.confirmed())));
    }

    /** Gives the kept entries their copies. A bookie that is slow or fails does not keep the log from loading. */
    private CompletableFuture<Void> onClosed(EndRuling ruling, LedgerMetadata closed, long confirmed) {
        LOG.warn(
                "Closed a ledger at the end of its copies, because a bookie may have come back empty: log={}"
                        + " ledger={} entries={} empty={}",
                log,
                closed.getLedgerId(),
                closed.getLastEntryId() + 1,
                ruling.emptied());
        return each(
                        lastEnsemble(closed),
                        bookie -> new RecoveryAdds(client, closed, bookie)
                                .writeFrom(ruling.firstToCopy(bookie, confirmed))
                                .exceptionally(failure -> {
                                    LOG.warn(
                                            "Cannot copy the last entries of a ledger: log={} ledger={} bookie={} cause={}",
                                            log,
                                            closed.getLedgerId(),
                                            bookie,
                                            failure.toString());
                                    return null;
                                }))
                .completeOnTimeout(Map.of(), SILENT_AFTER_SECONDS, TimeUnit.SECONDS)
                .thenRun(() -> {});
    }

    /** Finds the end. An entry that no sound bookie has was never confirmed, and so was none after it. */
    private static CompletableFuture<Long> lastWithoutHole(Copies copies, List<BookieId> sound, LedgerEnd end) {
        long next = end.confirmed() + 1;
        if (next > end.highest()) {
            return completedFuture(end.confirmed());
        }
        List<BookieId> bookies = Striping.bookiesOf(copies.ledger(), next).stream()
                .filter(sound::contains)
                .toList();
        return requireAll(bookies, bookie -> copies.of(bookie, next))
                .thenCompose(answers -> answers.stream().anyMatch(Copy::exists)
                        ? lastWithoutHole(copies, sound, new LedgerEnd(next, end.highest()))
                        : completedFuture(end.confirmed()));
    }

    /** The bytes up to this entry. Like BookKeeper, settles for 0 if it is in an earlier fragment that is away. */
    private static CompletableFuture<Long> length(Copies copies, long entry) {
        return ask(
                        entry < 0 ? List.of() : Striping.bookiesOf(copies.ledger(), entry),
                        bookie -> copies.of(bookie, entry))
                .thenApply(answers ->
                        answers.values().stream().mapToLong(Copy::length).reduce(0, Math::max));
    }

    private static CompletableFuture<List<Copy>> requireAll(
            List<BookieId> bookies, Function<BookieId, CompletableFuture<Copy>> request) {
        return Stages.forEach(bookies, bookies.size(), request)
                .thenCompose(answers -> answers.stream().allMatch(EndRuling::tellsEnd)
                        ? completedFuture(answers)
                        : failedFuture(new IllegalStateException("one of the bookies " + bookies + " fails")));
    }

    private static CompletableFuture<Map<BookieId, Copy>> ask(
            List<BookieId> bookies, Function<BookieId, CompletableFuture<Copy>> request) {
        return each(
                bookies,
                bookie -> request.apply(bookie)
                        .completeOnTimeout(Copy.none(Reply.NONE), SILENT_AFTER_SECONDS, TimeUnit.SECONDS));
    }

    private static CompletableFuture<List<BookieId>> younger(LedgerCopies copies) {
        List<BookieId> bookies = copies.ledger().getCtime() > 0 ? lastEnsemble(copies.ledger()) : List.of();
        return each(bookies, copies::isFormattedSince)
                .thenApply(is -> bookies.stream().filter(is::get).toList());
    }

    private static <T> CompletableFuture<Map<BookieId, T>> each(
            List<BookieId> bookies, Function<BookieId, CompletableFuture<T>> request) {
        return Stages.forEach(bookies, bookies.size(), request).thenApply(answers -> {
            Map<BookieId, T> byBookie = new HashMap<>();
            for (int i = 0; i < bookies.size(); i++) {
                byBookie.put(bookies.get(i), answers.get(i));
            }
            return byBookie;
        });
    }

    private static List<BookieId> lastEnsemble(LedgerMetadata ledger) {
        return ledger.getAllEnsembles().lastEntry().getValue();
    }

    private LogUnavailable unavailable(EndRuling ruling, @Nullable Throwable cause) {
        return new LogUnavailable(
                "log " + log + ": cannot find the end of ledger "
                        + ruling.ledger().getLedgerId() + ": bookies " + ruling.emptied()
                        + " may have come back empty, because their cookies are newer than the ledger",
                null,
                lastEnsemble(ruling.ledger()).stream().map(BookieId::getId).collect(Collectors.toSet()),
                cause);
    }
}
