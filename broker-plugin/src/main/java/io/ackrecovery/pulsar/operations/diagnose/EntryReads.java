package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.operations.account.MessageOrigin;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.TooManyRequestsException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.jspecify.annotations.Nullable;

/**
 * Reads single entries of loaded topics for one request, as a dispatcher would. Moves no cursor, and reads each entry
 * once. Use it only on its thread, on which the stages of {@link #probe} complete.
 */
final class EntryReads {

    /** The timeout of a read, well below the time for which another broker waits for the answer. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_PROBES = 1024;
    private static final int MAX_ORIGINS = 32;
    private static final int AT_ONCE = 32;

    /** No probe begins later than this after the first, so that hanging storage costs one timeout. */
    private static final Duration WINDOW = Duration.ofMillis(1500);

    /** What has become of a probe. */
    sealed interface Outcome {}

    enum Plain implements Outcome {
        READABLE,
        /** A limit was reached. */
        UNTRIED
    }

    /** A failed read, with what the bookies and the stored losses say about its entry. */
    record Failure(
            Throwable cause,
            @Nullable CopyFacts copies,
            Losses losses,
            @Nullable String tieredStorage) implements Outcome {

        /** Whether Pulsar itself moves a cursor past the entry. */
        boolean isSkippedBy(ManagedLedger topic) {
            return cause instanceof NonRecoverableLedgerException
                    && topic.getConfig().isAutoSkipNonRecoverableData();
        }

        /** Healthy storage can fail in this way too. */
        boolean isSlow() {
            return cause instanceof TimeoutException || cause instanceof TooManyRequestsException;
        }
    }

    private record Header(Optional<MessageOrigin> origin, boolean namesSchema) {}

    private final LedgerChecks checks;
    private final Ticker ticker;
    private final Executor thread;
    private final Map<Position, CompletableFuture<Outcome>> probes = new HashMap<>();

    /** The latest probe of each of the sequences that run at once. */
    private final List<CompletableFuture<?>> lanes =
            new ArrayList<>(Collections.nCopies(AT_ONCE, completedFuture(null)));

    private long firstProbe;
    private int origins;

    EntryReads(LedgerChecks checks, Ticker ticker, Executor thread) {
        this.checks = checks;
        this.ticker = ticker;
        this.thread = thread;
    }

    /** Of a transaction's message. Empty if it cannot be read. */
    CompletableFuture<Optional<MessageOrigin>> origin(ManagedLedger topic, Position position) {
        return ++origins > MAX_ORIGINS
                ? completedFuture(Optional.empty())
                : header(topic, position).thenApply(found -> found.flatMap(Header::origin));
    }

    /** Whether the entry is a message that was written with a schema. False if it cannot be read. For any thread. */
    static CompletableFuture<Boolean> namesSchema(ManagedLedger topic, Position position) {
        return header(topic, position)
                .thenApply(found -> found.filter(Header::namesSchema).isPresent());
    }

    private static CompletableFuture<Optional<Header>> header(ManagedLedger topic, Position position) {
        return read(topic, position).exceptionally(unreadable -> Optional.empty());
    }

    /** Never fails. */
    CompletableFuture<Outcome> probe(ManagedLedger topic, Position position) {
        if (probes.containsKey(position) || probes.size() >= MAX_PROBES) {
            return probes.getOrDefault(position, completedFuture(Plain.UNTRIED));
        }
        if (probes.isEmpty()) {
            firstProbe = ticker.nanos();
        }
        int lane = probes.size() % AT_ONCE;
        CompletableFuture<Outcome> outcome = lanes.get(lane)
                .thenCompose(previous -> ticker.nanos() - firstProbe > WINDOW.toNanos()
                        ? completedFuture(Plain.UNTRIED)
                        : attempt(topic, position));
        lanes.set(lane, outcome);
        probes.put(position, outcome);
        return outcome;
    }

    private CompletableFuture<Outcome> attempt(ManagedLedger topic, Position position) {
        return read(topic, position)
                .<Outcome>thenApply(header -> Plain.READABLE)
                .exceptionallyCompose(failure ->
                        explain(topic, position, Causes.unwrap(failure)).thenApply(found -> found))
                .whenCompleteAsync((outcome, failure) -> {}, thread);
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

    private static CompletableFuture<Optional<Header>> read(ManagedLedger topic, Position position) {
        return LedgerChecks.within(TIMEOUT, () -> begin(topic, position));
    }

    private static CompletableFuture<Optional<Header>> begin(ManagedLedger topic, Position position) {
        CompletableFuture<Optional<Header>> header = new CompletableFuture<>();
        topic.asyncReadEntry(
                position,
                new ReadEntryCallback() {
                    @Override
                    public void readEntryComplete(Entry entry, Object context) {
                        try {
                            Optional<MessageOrigin> origin = MessageOrigin.of(entry.getDataBuffer());
                            MessageMetadata message = Commands.parseMessageMetadata(
                                    entry.getDataBuffer().duplicate());
                            header.complete(Optional.of(new Header(
                                    origin, message.hasSchemaVersion() && message.getSchemaVersion().length > 0)));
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
