package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.account.MessageOrigin;
import io.ackrecovery.pulsar.operations.advice.AccountViews;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Reads the first messages of open transactions from loaded topics, for people. No ruling depends on them, and a message
 * that cannot be read in time is left out. Call it on the given thread, on which its stages complete.
 */
public final class FirstMessages {

    /** For all reads of one answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The limit of topics that are read for one transaction. */
    private static final int TOPICS = 16;

    private record Place(String topic, ManagedLedger log, Position position) {}

    private final Executor thread;
    private final InstantSource clock;

    /** The running and successful reads for the last report, so that a check does not repeat them. */
    private final Map<Position, CompletableFuture<Optional<MessageOrigin>>> listed = new ConcurrentHashMap<>();

    public FirstMessages(Executor thread, InstantSource clock) {
        this.thread = thread;
        this.clock = clock;
    }

    /** The earliest in these topics. Never fails. */
    public CompletableFuture<Optional<FirstMessage>> of(TxnID transaction, List<LoadedParticipant> holders) {
        List<Place> places = places(transaction, holders);
        Map<Position, CompletableFuture<Optional<MessageOrigin>>> reads = new ConcurrentHashMap<>();
        return read(places, reads).thenApply(done -> earliest(places, reads));
    }

    /** @param open where each transaction is open; not asked if none hangs */
    public CompletableFuture<HangingReport> addTo(
            HangingReport report, Supplier<Map<TxnID, List<LoadedParticipant>>> open) {
        if (report.transactions().isEmpty()) {
            listed.clear();
            return CompletableFuture.completedFuture(report);
        }
        // Not parsed: a client can have sent an id that no command accepts.
        Set<String> names = report.transactions().stream()
                .map(HangingReport.Hanging::transaction)
                .collect(Collectors.toSet());
        Map<String, List<Place>> places = open.get().entrySet().stream()
                .filter(each -> names.contains(each.getKey().toString()))
                .collect(Collectors.toMap(
                        each -> each.getKey().toString(), each -> places(each.getKey(), each.getValue())));
        List<Place> all = places.values().stream().flatMap(List::stream).toList();
        Set<Position> needed = all.stream().map(Place::position).collect(Collectors.toSet());
        listed.entrySet()
                .removeIf(each ->
                        !needed.contains(each.getKey()) || each.getValue().isCompletedExceptionally());
        return read(all, listed)
                .thenApply(done -> report.withTransactions(report.transactions().stream()
                        .map(each -> earliest(places.getOrDefault(each.transaction(), List.of()), listed)
                                .map(each::with)
                                .orElse(each))
                        .toList()));
    }

    private static List<Place> places(TxnID transaction, List<LoadedParticipant> holders) {
        return holders.stream()
                .filter(LoadedBuffer.class::isInstance)
                .map(LoadedBuffer.class::cast)
                .flatMap(buffer -> buffer.firstMessage(transaction).stream()
                        .map(first -> new Place(
                                buffer.topic().getName(), buffer.topic().getManagedLedger(), first)))
                .limit(TOPICS)
                .toList();
    }

    /** Does not wait for the reads of an earlier call, so that those that hang do not keep the others from their turn. */
    private CompletableFuture<?> read(
            List<Place> places, Map<Position, CompletableFuture<Optional<MessageOrigin>>> reads) {
        List<Place> unread = places.stream()
                .filter(place -> !reads.containsKey(place.position()))
                .toList();
        CompletableFuture<List<Boolean>> running = Stages.forEach(unread, PulsarCalls.AT_ONCE, place -> {
            CompletableFuture<Optional<MessageOrigin>> read = Stages.call(() -> read(place));
            reads.put(place.position(), read);
            return read.handle((origin, failure) -> true);
        });
        return running.copy()
                .completeOnTimeout(List.of(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((all, failure) -> running.cancel(false), thread);
    }

    private static CompletableFuture<Optional<MessageOrigin>> read(Place place) {
        CompletableFuture<Optional<MessageOrigin>> origin = new CompletableFuture<>();
        place.log()
                .asyncReadEntry(
                        place.position(),
                        new ReadEntryCallback() {
                            @Override
                            public void readEntryComplete(Entry entry, Object context) {
                                try {
                                    origin.complete(MessageOrigin.of(entry.getDataBuffer()));
                                } finally {
                                    entry.release();
                                }
                            }

                            @Override
                            public void readEntryFailed(ManagedLedgerException failure, Object context) {
                                origin.completeExceptionally(failure);
                            }
                        },
                        null);
        return origin;
    }

    private Optional<FirstMessage> earliest(
            List<Place> places, Map<Position, CompletableFuture<Optional<MessageOrigin>>> reads) {
        long now = clock.millis();
        return places.stream()
                .flatMap(place -> Optional.ofNullable(reads.get(place.position()))
                        .flatMap(read -> read.exceptionally(unreadable -> Optional.empty())
                                .getNow(Optional.empty()))
                        .map(origin -> AccountViews.firstMessage(
                                place.topic(), place.position().toString(), origin, now))
                        .stream())
                .max(Comparator.comparingLong(FirstMessage::ageInMillis));
    }
}
