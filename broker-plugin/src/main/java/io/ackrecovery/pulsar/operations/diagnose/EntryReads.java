package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.jspecify.annotations.Nullable;

/** Reads a few entries of loaded topics for one request, as a dispatcher would. Moves no cursor. Not thread-safe. */
final class EntryReads {

    static final int MAX_READS = 32;

    /** The timeout of a read, well below the time for which another broker waits for the answer. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A failed read, with what the bookies and the stored losses say about its entry. */
    record Failure(
            Throwable cause,
            @Nullable CopyFacts copies,
            Losses losses,
            @Nullable String tieredStorage) {}

    private record Header(long publishTime, boolean namesSchema) {}

    private final LedgerChecks checks;
    private final Map<Position, CompletableFuture<Optional<Failure>>> failures = new HashMap<>();
    private final Map<Position, CompletableFuture<Optional<Header>>> reads = new HashMap<>();

    EntryReads(LedgerChecks checks) {
        this.checks = checks;
    }

    /** Empty if the publish time is not known. */
    CompletableFuture<Optional<Long>> publishTime(ManagedLedger topic, Position position) {
        return header(topic, position).thenApply(found -> found.map(Header::publishTime));
    }

    /** Whether the entry is a message that was written with a schema. False if it cannot be read. */
    CompletableFuture<Boolean> namesSchema(ManagedLedger topic, Position position) {
        return header(topic, position)
                .thenApply(found -> found.filter(Header::namesSchema).isPresent());
    }

    private CompletableFuture<Optional<Header>> header(ManagedLedger topic, Position position) {
        return read(topic, position).exceptionally(unreadable -> Optional.empty());
    }

    /** The failure of the read. Empty if the entry can be read, or the limit of reads is reached. */
    CompletableFuture<Optional<Failure>> failure(ManagedLedger topic, Position position) {
        return failures.computeIfAbsent(
                position,
                first -> read(topic, position)
                        .thenApply(header -> Optional.<Failure>empty())
                        .exceptionallyCompose(failure ->
                                explain(topic, position, Causes.unwrap(failure)).thenApply(Optional::of)));
    }

    private CompletableFuture<Failure> explain(ManagedLedger topic, Position position, Throwable cause) {
        return LedgerChecks.within(
                        LedgerChecks.TIMEOUT,
                        () -> checks.copies()
                                .entry(Positions.fromManagedLedger(position))
                                .thenCombine(
                                        checks.losses(topic.getName()),
                                        (copies, losses) -> new Failure(cause, copies, losses, null)))
                .exceptionally(unknown -> new Failure(cause, null, Losses.NONE, null))
                .thenCombine(
                        LedgerChecks.within(
                                        LedgerChecks.TIMEOUT, () -> checks.tieredStorage(topic, position.getLedgerId()))
                                .exceptionally(unknown -> Optional.empty()),
                        (failure, tiered) ->
                                new Failure(cause, failure.copies(), failure.losses(), tiered.orElse(null)));
    }

    boolean isBeyondLimit(Position position) {
        return reads.size() >= MAX_READS && !reads.containsKey(position);
    }

    private CompletableFuture<Optional<Header>> read(ManagedLedger topic, Position position) {
        return isBeyondLimit(position)
                ? CompletableFuture.completedFuture(Optional.empty())
                : reads.computeIfAbsent(position, first -> LedgerChecks.within(TIMEOUT, () -> begin(topic, position)));
    }

    private static CompletableFuture<Optional<Header>> begin(ManagedLedger topic, Position position) {
        CompletableFuture<Optional<Header>> header = new CompletableFuture<>();
        topic.asyncReadEntry(
                position,
                new ReadEntryCallback() {
                    @Override
                    public void readEntryComplete(Entry entry, Object context) {
                        try {
                            MessageMetadata message = Commands.parseMessageMetadata(
                                    entry.getDataBuffer().duplicate());
                            header.complete(Optional.of(new Header(
                                    message.getPublishTime(),
                                    message.hasSchemaVersion() && message.getSchemaVersion().length > 0)));
                        } catch (RuntimeException notAMessage) {
                            header.complete(Optional.empty());
                        } finally {
                            entry.release();
                        }
                    }

                    @Override
                    public void readEntryFailed(ManagedLedgerException failure, Object context) {
                        header.completeExceptionally(failure);
                    }
                },
                null);
        return header;
    }
}
