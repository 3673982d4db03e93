package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.common.protocol.Commands;

/** Reads a few entries of loaded topics for one request, as a dispatcher would. Moves no cursor. Not thread-safe. */
final class EntryReads {

    static final int MAX_READS = 32;

    /** The timeout of a read, well below the time for which another broker waits for the answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final BookKeeper bookKeeper;
    private final Map<Position, CompletableFuture<Optional<Long>>> reads = new HashMap<>();

    EntryReads(BookKeeper bookKeeper) {
        this.bookKeeper = bookKeeper;
    }

    /** Empty if the publish time is not known. */
    CompletableFuture<Optional<Long>> publishTime(ManagedLedger topic, Position position) {
        return read(topic, position).exceptionally(unreadable -> Optional.empty());
    }

    /** The failure of the read. Empty if the entry can be read, or the limit of reads is reached. */
    CompletableFuture<Optional<TopicFacts.Unreadable>> failure(
            ManagedLedger topic, Position position, long backlogBefore) {
        return read(topic, position)
                .thenApply(time -> Optional.<TopicFacts.Unreadable>empty())
                .exceptionallyCompose(failure -> bookies(position).handle((bookies, unknown) -> {
                    long ledger = position.getLedgerId();
                    boolean lost = Causes.unwrap(failure) instanceof NonRecoverableLedgerException;
                    boolean gone = lost && unknown != null && isDeleted(unknown);
                    return Optional.of(new TopicFacts.Unreadable(
                                    ledger,
                                    position.getEntryId(),
                                    lost,
                                    Causes.text(failure),
                                    unknown == null ? bookies : List.of(),
                                    gone ? topic.getLedgersInfo().higherKey(ledger) : null,
                                    backlogBefore))
                            // Pulsar reports a ledger that was trimmed meanwhile as lost.
                            .filter(found -> topic.getLedgersInfo().containsKey(ledger));
                }));
    }

    private static boolean isDeleted(Throwable failure) {
        return Causes.unwrap(failure) instanceof BKException refused
                && refused.getCode() == BKException.Code.NoSuchLedgerExistsOnMetadataServerException;
    }

    private CompletableFuture<List<String>> bookies(Position position) {
        return Stages.withTimeout(
                        TIMEOUT.dividedBy(2),
                        Stages.call(() -> bookKeeper.getLedgerMetadata(position.getLedgerId())),
                        TimeoutException::new)
                .thenApply(ledger -> ledger.getEnsembleAt(position.getEntryId()).stream()
                        .map(Object::toString)
                        .sorted()
                        .toList());
    }

    boolean isBeyondLimit(Position position) {
        return reads.size() >= MAX_READS && !reads.containsKey(position);
    }

    private CompletableFuture<Optional<Long>> read(ManagedLedger topic, Position position) {
        return isBeyondLimit(position)
                ? CompletableFuture.completedFuture(Optional.empty())
                : reads.computeIfAbsent(
                        position,
                        first -> Stages.withTimeout(
                                TIMEOUT,
                                Stages.call(() -> begin(topic, position)),
                                () -> new TimeoutException("no answer within " + TIMEOUT.toSeconds() + " s")));
    }

    private static CompletableFuture<Optional<Long>> begin(ManagedLedger topic, Position position) {
        CompletableFuture<Optional<Long>> published = new CompletableFuture<>();
        topic.asyncReadEntry(
                position,
                new ReadEntryCallback() {
                    @Override
                    public void readEntryComplete(Entry entry, Object context) {
                        try {
                            published.complete(Optional.of(Commands.parseMessageMetadata(
                                            entry.getDataBuffer().duplicate())
                                    .getPublishTime()));
                        } catch (RuntimeException notAMessage) {
                            published.complete(Optional.empty());
                        } finally {
                            entry.release();
                        }
                    }

                    @Override
                    public void readEntryFailed(ManagedLedgerException failure, Object context) {
                        published.completeExceptionally(failure);
                    }
                },
                null);
        return published;
    }
}
