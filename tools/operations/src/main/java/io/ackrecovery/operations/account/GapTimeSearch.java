package io.ackrecovery.operations.account;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.account.GapBounds.Stamp;
import io.ackrecovery.store.record.CoordinatorDetails;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.MessageRecord;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads what {@link GapBounds} needs: first the list of ledgers, then all else at once. Loads and writes nothing.
 *
 * @param readsLedgers false if the client may belong to other bookies than the log, so that only the list counts
 * @param decodesTopics false if the messages are not stored as Pulsar's clients send them
 * @param timeout of each of the two rounds
 */
public record GapTimeSearch(
        StoredMetadata stored, boolean readsLedgers, boolean decodesTopics, InstantSource clock, Duration timeout) {

    /** The limit of neighbours in each of up to four ledgers, and of their size by the ledger's average. */
    private static final int ENTRIES = 32;

    private static final int BYTES = 1 << 20;

    /** How many ids below that of a ledger are tried for a creation time. */
    private static final int EARLIER_IDS = 16;

    /** Never fails: what cannot be read is left out. {@code resumeAt} is the first position after the gap. */
    public CompletableFuture<GapTimes> find(String log, LogPosition first, LogPosition resumeAt) {
        return within(stored.ledgers(LogKind.managedLedgerOf(log)))
                .thenCompose(ledgers -> bounds(LogKind.of(log), ledgers, first, resumeAt))
                .thenApply(GapBounds::times)
                .exceptionally(unreadable -> GapTimes.UNKNOWN);
    }

    private CompletableFuture<GapBounds> bounds(
            LogKind kind, List<Ledger> ledgers, LogPosition first, LogPosition resumeAt) {
        // Pulsar stamps the last ledger of the list at each load, so only a listed ledger's predecessor has a true
        // time.
        boolean isListed = ledgers.stream().anyMatch(ledger -> ledger.id() == first.ledgerId());
        Optional<Ledger> previous = ledgers.stream()
                .filter(ledger -> ledger.id() < first.ledgerId())
                .max(Comparator.comparingLong(Ledger::id));
        long last = ledgers.stream()
                .mapToLong(Ledger::id)
                .filter(id -> resumeAt.isAfter(new LogPosition(id, 0)))
                .reduce(first.ledgerId(), Math::max);
        Optional<Ledger> next =
                ledgers.stream().filter(ledger -> ledger.id() > last).findFirst();
        Instant closed = ledgers.stream()
                .filter(ledger -> ledger.id() >= last)
                .findFirst()
                .flatMap(ledger -> time(ledger.closedAt()))
                .orElseGet(clock::instant);

        CompletableFuture<Optional<Instant>> opened = previous.filter(any -> isListed)
                .flatMap(ledger -> time(ledger.closedAt()))
                .map(time -> completedFuture(Optional.of(time)))
                .orElseGet(() -> created(first.ledgerId())
                        .thenCompose(found -> found.isEmpty() && previous.isPresent()
                                ? created(previous.get().id())
                                : completedFuture(found)));
        CompletableFuture<List<Stamp>> before = stamps(
                kind,
                true,
                previous.map(ledger -> new LogPosition(ledger.id(), ledger.entries())),
                Optional.of(first).filter(position -> position.entryId() > 0));
        CompletableFuture<List<Stamp>> after = stamps(
                kind,
                false,
                Optional.of(resumeAt).filter(position -> position.ledgerId() == last),
                next.map(ledger -> new LogPosition(ledger.id(), 0)));
        return opened.thenCompose(
                time -> before.thenCombine(after, (earlier, later) -> new GapBounds(time, closed, earlier, later)));
    }

    /** BookKeeper assigns ids in order, so the ledgers of other logs date one whose metadata is gone. */
    private CompletableFuture<Optional<Instant>> created(long ledger) {
        List<Long> ids = LongStream.rangeClosed(0, Math.min(ledger, EARLIER_IDS))
                .mapToObj(back -> ledger - back)
                .filter(any -> readsLedgers)
                .toList();
        return Stages.forEach(
                        ids,
                        EARLIER_IDS + 1,
                        id -> within(stored.ledgerMetadata(id))
                                .thenApply(found -> found.flatMap(metadata -> time(metadata.getCtime())))
                                .exceptionally(unreadable -> Optional.empty()))
                .thenApply(times -> times.stream().flatMap(Optional::stream).findFirst());
    }

    private CompletableFuture<List<Stamp>> stamps(
            LogKind kind, boolean isBefore, Optional<LogPosition> one, Optional<LogPosition> other) {
        // The records of a pending-ack log have no time.
        boolean hasTimes = kind == LogKind.COORDINATOR || (kind == LogKind.TRANSACTION_BUFFER && decodesTopics);
        List<LogPosition> edges = Stream.concat(one.stream(), other.stream())
                .filter(any -> readsLedgers && hasTimes)
                .toList();
        return Stages.forEach(
                        edges,
                        2,
                        edge -> within(stored.nextTo(edge, isBefore, ENTRIES, BYTES, entry -> stamp(kind, entry)))
                                .exceptionally(unreadable -> List.of()))
                .thenApply(found -> found.stream()
                        .flatMap(List::stream)
                        .flatMap(Optional::stream)
                        .toList());
    }

    private static Optional<Stamp> stamp(LogKind kind, LogEntry entry) {
        if (kind == LogKind.COORDINATOR) {
            try {
                return CoordinatorDetails.of(
                                new CoordinatorRecordReader().read(entry).get(0))
                        .written()
                        .map(time -> new Stamp(null, time));
            } catch (MalformedRecord unreadable) {
                return Optional.empty();
            }
        }
        MessageRecordReader reader = new MessageRecordReader();
        boolean isMarker = reader.read(entry).kind() != MessageRecord.Kind.MESSAGE;
        return reader.publication(entry)
                .filter(published -> published.time().isAfter(Instant.EPOCH))
                .map(published -> new Stamp(isMarker ? null : published.producer(), published.time()));
    }

    private static Optional<Instant> time(long millis) {
        return millis > 0 ? Optional.of(Instant.ofEpochMilli(millis)) : Optional.empty();
    }

    private <T> CompletableFuture<T> within(CompletableFuture<T> read) {
        return Stages.withTimeout(timeout, read, TimeoutException::new);
    }
}
