package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.loss.UsedLedger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.MetaStore;

/**
 * Opens logs of other owners for reading, and topics as logs of their transactions. Writes and trims nothing, and neither
 * fences an owner nor recovers a ledger. The end of a log is the last entry that existed when it was opened, as an owner would find it.
 * Fails like {@link ManagedLedgerLogs}, but never with {@link io.ackrecovery.log.LogFenced}: any number of readers can
 * open a log, in addition to its owner. A log that does not exist opens as an empty log, and reads follow the owner's trims.
 */
public final class ReadOnlyLogs implements PendingAckLogs {

    private final StoredMetadata stored;
    private final LedgerOpener opener;
    private final LedgerOpener messages;
    private final BufferSnapshots snapshots;
    private final Function<String, CompletableFuture<Losses>> losses;
    private final Function<String, CompletableFuture<Set<Long>>> used;
    private final boolean followsTrims;

    private record Snapshot(LedgerChain chain, StoredCursor cursor) implements PendingAckLog.Scope {}

    /**
     * @param metaStore metadata store of the managed ledgers
     * @param client reads the ledgers
     * @param config provides the password, digest type and offloader of the ledgers
     * @param reads how to read; batch reads use the same client
     */
    public ReadOnlyLogs(MetaStore metaStore, BookKeeper client, ManagedLedgerConfig config, ReadSettings reads) {
        this(metaStore, client, config, BatchReads.through(client, reads));
    }

    /** Reads long ledgers through {@code batches}. */
    public ReadOnlyLogs(MetaStore metaStore, BookKeeper client, ManagedLedgerConfig config, BatchReads batches) {
        this(new StoredMetadata(metaStore, client, config), batches);
    }

    public ReadOnlyLogs(StoredMetadata stored, BatchReads batches) {
        this(stored, batches, new BufferSnapshots(stored));
    }

    /** @param snapshots shared, so that they are read only once */
    public ReadOnlyLogs(StoredMetadata stored, BatchReads batches, BufferSnapshots snapshots) {
        this(stored, batches, snapshots, true);
    }

    /** @param followsTrims see {@link PendingAckLog#followsTrims} */
    ReadOnlyLogs(StoredMetadata stored, BatchReads batches, BufferSnapshots snapshots, boolean followsTrims) {
        this(
                stored,
                batches,
                snapshots,
                log -> CompletableFuture.completedFuture(Losses.NONE),
                log -> CompletableFuture.completedFuture(Set.of()),
                followsTrims);
    }

    /** For the logs of a Pulsar cluster, which leave out what a repair has given up. */
    public ReadOnlyLogs(StoredMetadata stored, BatchReads batches, BufferSnapshots snapshots, StoredLosses losses) {
        this(stored, batches, snapshots, losses::of, log -> new UsedLedger(losses.store(), log).read(), true);
    }

    private ReadOnlyLogs(
            StoredMetadata stored,
            BatchReads batches,
            BufferSnapshots snapshots,
            Function<String, CompletableFuture<Losses>> losses,
            Function<String, CompletableFuture<Set<Long>>> used,
            boolean followsTrims) {
        this.followsTrims = followsTrims;
        this.used = used;
        this.stored = stored;
        this.losses = losses;
        this.snapshots = snapshots;
        opener = new LedgerOpener(stored.client(), stored.config(), batches);
        messages = LedgerOpener.ofMessages(stored.client(), stored::config, batches);
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        Set<Long> ledgersToSkip = Set.copyOf(abandoned);
        CompletableFuture<PendingAckLog> opened = LogKind.of(name) == LogKind.TRANSACTION_BUFFER
                ? openTopic(LogKind.topicOf(name), ledgersToSkip)
                : openAfter(name, () -> stored.cursor(name, LogKind.of(name).cursor()), ledgersToSkip);
        return Stages.classified(opened, FailureContext.of(name, "open"));
    }

    /** Opens a log with all entries that its ledgers still have, whatever its cursor or snapshot says. */
    public CompletionStage<PendingAckLog> openWhole(String name) {
        return Stages.classified(
                open(
                        LogKind.managedLedgerOf(name),
                        LogKind.of(name) == LogKind.TRANSACTION_BUFFER ? messages : opener,
                        CompletableFuture.completedFuture(null),
                        () -> CompletableFuture.completedFuture(new Start(StoredCursor.NONE, List.of())),
                        Set.of()),
                FailureContext.of(name, "open"));
    }

    /** Fails with the exceptions of the libraries. */
    CompletableFuture<PendingAckLog> openAfter(
            String name, Supplier<CompletableFuture<StoredCursor>> cursor, Set<Long> abandoned) {
        return open(
                name,
                opener,
                used.apply(name).thenCompose(known -> new LastLedgerCheck(stored, known).check(name, abandoned)),
                () -> cursor.get().thenApply(found -> new Start(found, List.of())),
                abandoned);
    }

    /** A broker loads a topic whose last ledger is missing, so there is no check. */
    private CompletableFuture<PendingAckLog> openTopic(String topic, Set<Long> abandoned) {
        return open(
                topic,
                messages,
                CompletableFuture.completedFuture(null),
                () -> snapshots
                        .of(topic)
                        .thenApply(snapshot ->
                                new Start(StoredCursor.at(snapshot.replayedAfter()), snapshot.lostLedgers())),
                abandoned);
    }

    /** @param lostLedgers see {@link TopicSnapshot#lostLedgers} */
    private record Start(StoredCursor cursor, List<Long> lostLedgers) {}

    private CompletableFuture<PendingAckLog> open(
            String name,
            LedgerOpener reader,
            CompletableFuture<?> checked,
            Supplier<CompletableFuture<Start>> start,
            Set<Long> abandoned) {
        CompletableFuture<Start> first = start.get();
        return checked.thenCompose(ok -> stored.listing(name))
                .thenCompose(listing -> withLastLedgerCounted(listing.ledgers())
                        .thenCompose(ledgers -> first.thenCompose(found -> {
                            LogPosition markDelete = found.cursor().markDelete();
                            return missing(name, listing.ledgers(), ledgers, found)
                                    .thenCombine(
                                            losses.apply(name)
                                                    .thenApply(StaleLedgers.of(listing.ledgers())::removeFrom),
                                            (missing, givenUp) -> new ReadOnlyLog(
                                                    reader,
                                                    LedgerChain.counted(name, ledgers),
                                                    () -> start.get().thenApply(Start::cursor),
                                                    found.cursor(),
                                                    abandoned,
                                                    givenUp,
                                                    StoredApprovals.read(name, listing.properties(), markDelete),
                                                    MissingLedgers.inReplay(missing, markDelete, abandoned, givenUp)));
                        })));
    }

    /** Reads the list again if its last ledger was not found: the owner may have removed and deleted it meanwhile. */
    private CompletableFuture<List<Long>> missing(String name, List<Ledger> listed, List<Ledger> found, Start start) {
        if (found.size() == listed.size()) {
            return CompletableFuture.completedFuture(start.lostLedgers());
        }
        long last = listed.get(listed.size() - 1).id();
        return stored.ledgers(name)
                .thenApply(now -> Stream.concat(
                                start.lostLedgers().stream(),
                                now.stream()
                                        .filter(ledger -> ledger.id() == last
                                                && !LastLedgerCheck.isPassed(
                                                        ledger, start.cursor().markDelete()))
                                        .map(Ledger::id))
                        .toList());
    }

    /** The entries that a replay would read. */
    record Rest(long count, LogPosition last) {}

    /**
     * What a replay of a closed log would read. Empty if the log was not closed, or has lost its last ledger. Needs fewer requests than {@link
     * #open}.
     */
    CompletableFuture<Optional<Rest>> rest(String name) {
        return stored.storedMarkDelete(name, LogKind.of(name).cursor())
                .thenCompose(markDelete -> markDelete.equals(LogPosition.EARLIEST)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : stored.ledgers(name)
                                .thenCompose(listed -> withLastLedgerCounted(listed)
                                        .thenApply(found -> found.size() < listed.size()
                                                ? Optional.empty()
                                                : Optional.of(
                                                        rest(LedgerChain.counted(name, found), markDelete.next())))));
    }

    private static Rest rest(LedgerChain chain, LogPosition from) {
        return new Rest(chain.count(chain.nextValid(from)), chain.end());
    }

    /** Opens the compacted ledger of a snapshot topic, which belongs to no managed ledger. */
    CompletableFuture<PendingAckLog> openLedger(long id) {
        return withLastLedgerCounted(List.of(new Ledger(id, 0, 0, 0, Optional.empty())))
                .thenApply(ledgers -> new ReadOnlyLog(
                        opener,
                        LedgerChain.counted("of compacted snapshots", ledgers),
                        () -> CompletableFuture.completedFuture(StoredCursor.NONE),
                        StoredCursor.NONE,
                        Set.of(),
                        Losses.NONE,
                        ApprovedGaps.NONE,
                        List.of()));
    }

    /**
     * Determines the number of entries in the last ledger. Omits that ledger if it is missing, as an owner would:
     * {@link LastLedgerCheck} has found no proof that it is needed, or it was abandoned.
     */
    private CompletableFuture<List<Ledger>> withLastLedgerCounted(List<Ledger> ledgers) {
        if (ledgers.isEmpty() || ledgers.get(ledgers.size() - 1).offloaded().isPresent()) {
            return CompletableFuture.completedFuture(ledgers);
        }
        Ledger last = ledgers.get(ledgers.size() - 1);
        return stored.counted(last.id()).thenApply(counted -> {
            List<Ledger> all = new ArrayList<>(ledgers.subList(0, ledgers.size() - 1));
            counted.ifPresent(all::add);
            return all;
        });
    }

    /** A snapshot of a log. */
    private final class ReadOnlyLog extends BookKeeperLog {
        private final Supplier<CompletableFuture<StoredCursor>> current;
        private volatile StoredCursor cursor;
        private final AtomicReference<LogPosition> trimmedBefore;
        private final ApprovedGaps approved;
        private final List<Long> missing;

        /** @param current reads the cursor again */
        ReadOnlyLog(
                LedgerOpener reader,
                LedgerChain chain,
                Supplier<CompletableFuture<StoredCursor>> current,
                StoredCursor cursor,
                Set<Long> abandoned,
                Losses givenUp,
                ApprovedGaps approved,
                List<Long> missing) {
            super(reader, chain, cursor.markDelete(), abandoned, givenUp);
            this.current = current;
            this.cursor = cursor;
            trimmedBefore = new AtomicReference<>(followsTrims ? first() : LogPosition.EARLIEST);
            this.approved = approved;
            this.missing = missing;
        }

        @Override
        public List<Long> missingLedgers() {
            return missing;
        }

        @Override
        LogPosition skipDeleted(LogPosition from) {
            return cursor.skipDeleted(from);
        }

        @Override
        public boolean followsTrims() {
            return followsTrims;
        }

        @Override
        boolean onTrimmed(Ledger ledger) {
            if (followsTrims) {
                trimmedBefore.accumulateAndGet(
                        chain().afterLedger(ledger.id()), BinaryOperator.maxBy(LogPosition::compareTo));
            }
            return followsTrims;
        }

        @Override
        public LogPosition trimmedBefore() {
            return trimmedBefore.get();
        }

        @Override
        public Optional<Scope> scope() {
            return Optional.of(new Snapshot(chain(), cursor));
        }

        /**
         * The end stays too, because ledgers after it may have been added and trimmed unseen. A reader that follows trims
         * keeps only the individual deletions: a coordinator deletes the end of a transaction whose start was applied.
         */
        @Override
        public void resume(Scope earlier) {
            if (earlier instanceof Snapshot snapshot) {
                cursor = snapshot.cursor();
                if (!followsTrims) {
                    setBounds(snapshot.chain(), snapshot.cursor().markDelete());
                }
            }
        }

        @Override
        CompletableFuture<Optional<Ledger>> stillNeeded(Ledger ledger) {
            return (followsTrims ? current.get() : CompletableFuture.completedFuture(cursor))
                    .thenCombine(
                            stored.listing(name()),
                            (now, listing) -> listing.ledgers().stream()
                                    .filter(listed -> listed.id() == ledger.id())
                                    .filter(listed -> LedgerChain.hasEntriesAfter(ledger, now.markDelete()))
                                    .findFirst());
        }

        /** A reader does not own the log, so there is nothing to confirm. */
        @Override
        public CompletionStage<Void> confirmOwned() {
            releaseUnread();
            return whileOpen("confirm its ownership", () -> CompletableFuture.completedFuture(null));
        }

        @Override
        public ApprovedGaps approved() {
            return approved;
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            return CompletableFuture.failedFuture(refused("trim up to " + upTo + ": it was opened read-only"));
        }
    }
}
