package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogCorrupted;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.SnapshotFormat;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import io.ackrecovery.log.internal.loss.LedgerEnd;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.log.metadata.MetaStoreAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Explains unreadable data with a few reads from single bookies. Fences and writes nothing. Stages fail or hang only
 * with the metadata store.
 *
 * @param store the local metadata store of the brokers, which need not have the metadata of BookKeeper
 * @param timeout after which a bookie counts as silent
 */
public record CopyChecks(BookKeeper client, MetadataStore store, Duration timeout) {
    private static final int AT_ONCE = 32;
    private static final int MAX_CURSORS = 32;
    private static final Copy NO_ANSWER = Copy.none(Reply.NONE);

    /** The copies of an entry that was confirmed. */
    public CompletableFuture<CopyFacts> entry(LogPosition entry) {
        return withLedger(entry.ledgerId(), ledger -> entry(ledger, entry.entryId()));
    }

    /**
     * Checks one entry of each stripe, starting at the given entry. Returns the result for the first entry without a
     * copy, or for the given entry if all have one.
     *
     * @param confirmed an entry that is known to exist, in case the ledger is open
     */
    public CompletableFuture<CopyFacts> entries(LogPosition from, long confirmed) {
        return withLedger(from.ledgerId(), ledger -> {
            long last = Math.max(from.entryId(), ledger.isClosed() ? ledger.getLastEntryId() : confirmed);
            return Stages.forEach(stripes(ledger, from.entryId(), last).toList(), AT_ONCE, id -> entry(ledger, id))
                    .thenApply(all -> all.stream()
                            .filter(CopyFacts::hasNoCopy)
                            .findFirst()
                            .orElse(all.get(0)));
        });
    }

    private static Stream<Long> stripes(LedgerMetadata ledger, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .limit(Striping.stripes(ledger))
                .boxed();
    }

    /** Empty if the failure has no position, or if its entry is stored but damaged. */
    public CompletableFuture<Optional<CopyFacts>> at(Throwable failure) {
        if (failure instanceof LogLoss loss && !(loss instanceof LogCorrupted) && loss.gap() != null) {
            LogPosition first = loss.gap().first();
            return entries(first, first.entryId() + loss.gap().entries() - 1).thenApply(Optional::of);
        }
        if (failure instanceof LogUnavailable unavailable && unavailable.where().isPresent()) {
            LogPosition where = unavailable.where().get();
            return (where.entryId() < 0 ? withLedger(where.ledgerId(), this::end) : entries(where, -1))
                    .thenApply(Optional::of);
        }
        return completedFuture(Optional.empty());
    }

    /** Like {@link #at}, and also explains a failure to open this log. */
    public CompletableFuture<Optional<CopyFacts>> explain(Throwable failure, StoredMetadata stored, String log) {
        return failure instanceof LogUnavailable unavailable
                        && unavailable.where().isEmpty()
                        && LogKind.of(log) != LogKind.TRANSACTION_BUFFER
                ? obstacleToOpen(stored, log)
                : at(failure);
    }

    /** The last ledger of a managed ledger, or the ledger of one of its first cursors, if its end cannot be found. */
    public CompletableFuture<Optional<CopyFacts>> obstacleToOpen(StoredMetadata stored, String managedLedger) {

        return lastLedger(stored, managedLedger)
                .thenCompose(last -> obstacle(last.filter(ledger -> !ledger.isClosed())))
                .thenCompose(
                        found -> found.isPresent() ? completedFuture(found) : obstacleInCursors(stored, managedLedger));
    }

    /** Empty if the managed ledger or its last ledger does not exist. */
    public CompletableFuture<Optional<LedgerMetadata>> lastLedger(StoredMetadata stored, String managedLedger) {
        return stored.metaStore()
                .asyncExists(managedLedger)
                .thenCompose(exists -> exists ? stored.ledgers(managedLedger) : completedFuture(List.of()))
                .thenCompose(all -> all.isEmpty()
                        ? completedFuture(Optional.empty())
                        : metadata(all.get(all.size() - 1).id()));
    }

    private CompletableFuture<Optional<CopyFacts>> obstacleInCursors(StoredMetadata stored, String managedLedger) {
        MetaStoreAnswer<List<String>> cursors = new MetaStoreAnswer<>();
        stored.metaStore().getCursors(managedLedger, cursors);
        return cursors.thenCompose(names -> Stages.forEach(
                        names.stream().limit(MAX_CURSORS).toList(),
                        AT_ONCE,
                        cursor -> stored.cursorLedger(managedLedger, cursor)
                                .thenCompose(id -> id.map(this::metadata).orElse(completedFuture(Optional.empty())))
                                .thenCompose(this::obstacle)))
                .thenApply(found -> found.stream().flatMap(Optional::stream).findFirst());
    }

    private CompletableFuture<Optional<CopyFacts>> obstacle(Optional<LedgerMetadata> found) {
        if (found.isEmpty() || (found.get().isClosed() && found.get().getLastEntryId() < 0)) {
            return completedFuture(Optional.empty());
        }
        LedgerMetadata ledger = found.get();
        return end(ledger).thenApply(copies -> {
            boolean blocks = ledger.isClosed()
                    ? copies.hasNoCopy()
                    : copies.that(Reply.DISCONNECTED, Reply.READ_ERROR, Reply.NO_LEDGER)
                                    .size()
                            >= ledger.getAckQuorumSize();
            return blocks ? Optional.of(copies) : Optional.empty();
        });
    }

    /**
     * Fails with {@link LogUnavailable} if a schema of a snapshot topic has no copy. Pulsar itself replaces a schema
     * whose ledger was deleted.
     */
    public CompletableFuture<Void> requireSnapshotSchemas(String managedLedger, SnapshotFormat format) {
        String single = managedLedger.substring(0, managedLedger.lastIndexOf('/')) + "/__transaction_buffer_snapshot";
        List<String> topics = format == SnapshotFormat.SINGLE
                ? List.of(single)
                : List.of(single, single + "_indexes", single + "_segments");
        return Stages.forEach(
                        topics,
                        AT_ONCE,
                        topic -> SchemaLedgers.of(store, topic)
                                .thenCompose(ledgers -> Stages.forEach(
                                        ledgers, AT_ONCE, ledger -> requireSchema(topic, new LogPosition(ledger, 0)))))
                .thenAccept(all -> {});
    }

    private CompletableFuture<Void> requireSchema(String topic, LogPosition schema) {
        return entry(schema)
                .thenCompose(copies -> copies.hasNoCopy()
                        ? failedFuture(new LogUnavailable(
                                        "cannot read the schema of " + topic + " in ledger " + schema.ledgerId()
                                                + " on bookies "
                                                + copies.bookies().keySet(),
                                        null)
                                .at(schema))
                        : completedFuture(null));
    }

    /**
     * The entries with so many bookies down that a copy may be missing, or with one that has begun with empty disks.
     * Asks no bookie.
     */
    public CompletableFuture<List<LogPosition>> endangered(List<LogPosition> entries) {
        List<LogPosition> oldestFirst = entries.stream().sorted().toList();
        return RegisteredBookies.running(client)
                .thenCompose(running -> Stages.forEach(oldestFirst, AT_ONCE, entry -> metadata(entry.ledgerId()))
                        .thenCompose(ledgers -> {
                            // Each cookie is read once, for the oldest ledger of its bookie.
                            Map<BookieId, CompletableFuture<Boolean>> younger = new HashMap<>();
                            List<CompletableFuture<Optional<LogPosition>>> found = new ArrayList<>();
                            for (int i = 0; i < oldestFirst.size(); i++) {
                                LogPosition entry = oldestFirst.get(i);
                                ledgers.get(i)
                                        .ifPresent(ledger ->
                                                found.add(isEndangered(ledger, entry.entryId(), running, younger)
                                                        .thenApply(is -> is ? Optional.of(entry) : Optional.empty())));
                            }
                            return Stages.forEach(found, AT_ONCE, each -> each);
                        }))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    private CompletableFuture<Boolean> isEndangered(
            LedgerMetadata ledger,
            long entry,
            Set<BookieId> running,
            Map<BookieId, CompletableFuture<Boolean>> younger) {
        List<BookieId> ensemble = ledger.getEnsembleAt(entry);
        long down =
                ensemble.stream().filter(bookie -> !running.contains(bookie)).count();
        return Stages.forEach(
                        ensemble, ensemble.size(), bookie -> younger.computeIfAbsent(bookie, copies(ledger)::isYounger))
                .thenApply(replaced -> replaced.contains(true) || down >= ledger.getAckQuorumSize());
    }

    /** Whether only these bookies may still have an entry at the start or end of one of the ledger's fragments. */
    public CompletableFuture<Boolean> dependsOn(long id, Set<String> bookies) {
        return metadata(id)
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(false)
                        : lastConfirmed(found.get()).thenCompose(last -> dependsOn(found.get(), last, bookies)));
    }

    private CompletableFuture<Boolean> dependsOn(LedgerMetadata ledger, long confirmed, Set<String> given) {
        List<Long> edges = ledger.getAllEnsembles().keySet().stream()
                .flatMap(first -> {
                    Long next = ledger.getAllEnsembles().higherKey(first);
                    long last = next == null ? confirmed : next - 1;
                    return Stream.concat(stripes(ledger, first, last), Stream.of(Math.max(first, last)));
                })
                .distinct()
                .filter(edge -> !ledger.isClosed() || edge <= confirmed)
                .filter(edge -> Striping.bookiesOf(ledger, edge).stream()
                        .map(BookieId::getId)
                        .anyMatch(given::contains))
                .toList();
        return Stages.forEach(
                        edges,
                        AT_ONCE,
                        edge -> entry(ledger, edge).thenApply(copies -> {
                            List<String> holders = edge <= confirmed
                                    ? copies.that(Reply.INTACT, Reply.DISCONNECTED, Reply.NONE)
                                    : copies.that(Reply.INTACT);
                            return given.containsAll(copies.that(Reply.INTACT))
                                    && !Collections.disjoint(given, holders);
                        }))
                .thenApply(depends -> depends.contains(true));
    }

    private CompletableFuture<Long> lastConfirmed(LedgerMetadata ledger) {
        long first = ledger.getAllEnsembles().lastKey();
        return ledger.isClosed()
                ? completedFuture(ledger.getLastEntryId())
                : RegisteredBookies.running(client)
                        .thenCompose(running -> Stages.forEach(
                                ledger.getEnsembleAt(first).stream()
                                        .filter(running::contains)
                                        .toList(),
                                AT_ONCE,
                                bookie -> inTime(copies(ledger).last(bookie))))
                        .thenApply(all -> LedgerEnd.of(ledger, 0, all).confirmed());
    }

    /** The bookies that have a cookie and are not registered. */
    public CompletableFuture<List<String>> down() {
        return registered().thenApply(RegisteredBookies::down);
    }

    public CompletableFuture<RegisteredBookies> registered() {
        return RegisteredBookies.of(client);
    }

    private CompletableFuture<CopyFacts> entry(LedgerMetadata ledger, long entry) {
        return ask(
                ledger,
                Striping.bookiesOf(ledger, entry),
                bookie -> copy(ledger, bookie, entry).thenCompose(copy -> {
                    if (copy.reply() == Reply.NO_LEDGER) {
                        return completedFuture(Reply.NO_LEDGER);
                    }
                    return copy.reply().isDenial()
                            ? whyMissing(ledger, bookie)
                            : completedFuture(ofRegistered(copy.reply()));
                }));
    }

    /** No bookie has an open ledger that was never written to, and one that has joined it later may simply be new. */
    private CompletableFuture<CopyFacts> end(LedgerMetadata ledger) {
        if (ledger.isClosed() && ledger.getLastEntryId() >= 0) {
            return entry(ledger, ledger.getLastEntryId());
        }
        long first = ledger.getAllEnsembles().lastKey();
        return ask(
                ledger,
                ledger.getEnsembleAt(first),
                bookie -> inTime(copies(ledger).last(bookie))
                        .thenCompose(copy -> !copy.isUnknown()
                                        && copy.endsBefore(first)
                                        && ledger.getEnsembleAt(0).contains(bookie)
                                ? whyMissing(ledger, bookie)
                                : completedFuture(ofRegistered(copy.reply()))));
    }

    /** The reply of a registered bookie, in the terms of {@link CopyFacts}. A denial alone shows no lost disk. */
    private static Reply ofRegistered(Reply reply) {
        return switch (reply) {
            case WRONG_DIGEST -> Reply.READ_ERROR;
            case NO_LEDGER -> Reply.NO_ENTRY;
            case UNKNOWN -> Reply.NO_LEDGER;
            case DISCONNECTED -> Reply.NONE;
            default -> reply;
        };
    }

    private CompletableFuture<Reply> whyMissing(LedgerMetadata ledger, BookieId bookie) {
        return copies(ledger).isYounger(bookie).thenApply(isYounger -> isYounger ? Reply.NO_LEDGER : Reply.NO_ENTRY);
    }

    private CompletableFuture<CopyFacts> ask(
            LedgerMetadata ledger, List<BookieId> bookies, Function<BookieId, CompletableFuture<Reply>> request) {
        SortedMap<String, Reply> answers = new ConcurrentSkipListMap<>();
        return RegisteredBookies.running(client)
                .thenCompose(running -> Stages.forEach(
                        bookies,
                        AT_ONCE,
                        bookie -> (running.contains(bookie)
                                        ? request.apply(bookie)
                                        : completedFuture(Reply.DISCONNECTED))
                                .thenAccept(reply -> answers.put(bookie.getId(), reply))))
                .thenApply(all -> new CopyFacts(ledger.getLedgerId(), answers));
    }

    CompletableFuture<Copy> copy(LedgerMetadata ledger, BookieId bookie, long entry) {
        return inTime(copies(ledger).of(bookie, entry));
    }

    private CompletableFuture<Copy> inTime(CompletableFuture<Copy> answer) {
        return answer.completeOnTimeout(NO_ANSWER, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private LedgerCopies copies(LedgerMetadata ledger) {
        return new LedgerCopies(client, ledger);
    }

    private CompletableFuture<CopyFacts> withLedger(
            long id, Function<LedgerMetadata, CompletableFuture<CopyFacts>> check) {
        return metadata(id)
                .thenCompose(found -> found.map(check).orElse(completedFuture(new CopyFacts(id, new TreeMap<>()))));
    }

    private CompletableFuture<Optional<LedgerMetadata>> metadata(long ledger) {
        return Stages.call(() -> client.getLedgerMetadata(ledger))
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> BKException.getExceptionCode(failure)
                                == BKException.Code.NoSuchLedgerExistsOnMetadataServerException
                        ? completedFuture(Optional.empty())
                        : failedFuture(failure));
    }
}
