package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.ReadOnlyLogs.Rest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;

/**
 * Opens pending-ack logs in BookKeeper like a broker: the opener takes ownership and starts a new ledger, and the
 * previous owner is fenced.
 *
 * <p>A factory returns the same managed ledger for the same name. Two logs with one name share it, and closing one
 * closes both, so keep at most one log open per name.
 */
public final class ManagedLedgerLogs implements PendingAckLogs {

    /** The cursor of a pending-ack log. */
    public static final String CURSOR = LogKind.PENDING_ACKS.cursor();

    /** An owner trims longer logs itself: it also deletes their ledgers. */
    private static final int MAX_IDLE = 1_000;

    private static final Function<LedgerMetadata, CompletableFuture<Void>> ANY_LEDGER =
            last -> CompletableFuture.completedFuture(null);

    private final ManagedLedgerFactoryImpl factory;
    private final BookKeeper client;
    private final Function<String, ManagedLedgerConfig> configs;
    private final BatchReads batches;
    private final Supplier<CompletableFuture<Boolean>> ownership;

    /**
     * For a process without an ownership service: the last one to open a log owns it. Batch reads use the same client,
     * so a bookie older than 4.17 can fail its other requests.
     */
    public ManagedLedgerLogs(
            ManagedLedgerFactoryImpl factory,
            BookKeeper client,
            Function<String, ManagedLedgerConfig> configs,
            ReadSettings reads) {
        this(
                factory,
                client,
                configs,
                BatchReads.through(client, reads),
                () -> CompletableFuture.completedFuture(true));
    }

    /**
     * @param factory opens the managed ledgers
     * @param client reads the ledgers; can be the client of the factory
     * @param configs creates the configuration of a log from its name. {@code createIfMissing} is then enabled, and for a
     *     pending-ack log throttling of mark-delete disabled, because a trim must be durable when it completes
     * @param batches decides which ledgers are read in batches
     * @param ownership whether this process still owns the logs. Called when the metadata was written concurrently; if
     *     {@code true}, the write is repeated on the current version
     */
    public ManagedLedgerLogs(
            ManagedLedgerFactoryImpl factory,
            BookKeeper client,
            Function<String, ManagedLedgerConfig> configs,
            BatchReads batches,
            Supplier<CompletableFuture<Boolean>> ownership) {
        this.factory = factory;
        this.client = client;
        this.configs = configs;
        this.batches = batches;
        this.ownership = ownership;
    }

    /** A log that does not exist fails with {@link io.ackrecovery.log.LogRefused}. */
    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        return new ExistingLogs(factory.getMetaStore(), creatingMissing()).open(name, abandoned);
    }

    /** The same logs, but one that does not exist is created, as in a broker. */
    public PendingAckLogs creatingMissing() {
        return this::openOrCreate;
    }

    private CompletionStage<PendingAckLog> openOrCreate(String name, Set<Long> abandoned) {
        Set<Long> ledgersToSkip = Set.copyOf(abandoned);
        return open(
                name,
                ledgersToSkip,
                Set.of(),
                Optional.empty(),
                ANY_LEDGER,
                () -> true,
                parts -> ManagedLedgerLog.owning(parts, ledgersToSkip));
    }

    /**
     * Like {@link #creatingMissing}, for a caller that continues to write to the log. The caller closes the parts. {@link
     * ManagedLedgerLog#asOfNow} creates a log from them.
     *
     * @param knownLost a missing last ledger among these counts as lost, although it may look unused by now
     * @param likelyLast the last ledger in an earlier list. Saves a round trip if it still is, and has no other effect
     * @param lastLedger checks the last ledger before it is recovered, if it exists; its failure fails the call
     * @param mayOpen asked at most once, right before the previous owner is fenced; false fails the call with {@link
     *     LogUnavailable}
     */
    public CompletableFuture<LogParts> openParts(
            String name,
            Set<Long> abandoned,
            Set<Long> knownLost,
            Optional<Long> likelyLast,
            Function<LedgerMetadata, CompletableFuture<Void>> lastLedger,
            BooleanSupplier mayOpen) {
        return open(name, Set.copyOf(abandoned), knownLost, likelyLast, lastLedger, mayOpen, parts -> parts);
    }

    /**
     * Whether a replay of a closed log would read at most one entry, and only a {@code harmless} one: owners keep the last entry of a log. False if
     * the log was not closed, or has lost its last ledger.
     *
     * @param isNeeded false if the log may be trimmed for that
     */
    public CompletableFuture<Boolean> trimIfIdle(String name, boolean isNeeded, Predicate<LogEntry> harmless) {
        StoredMetadata stored = new StoredMetadata(factory.getMetaStore(), client, config(name));
        return new ReadOnlyLogs(stored, batches).rest(name).thenCompose(found -> {
            Rest rest = found.orElse(null);
            if (rest == null || rest.count() > (isNeeded ? 1 : MAX_IDLE)) {
                return CompletableFuture.completedFuture(false);
            }
            return rest.count() == 0
                    ? CompletableFuture.completedFuture(true)
                    : stored.entry(rest.last())
                            .thenCompose(last -> harmless.test(last)
                                    ? keepLast(name, rest).thenApply(trimmed -> true)
                                    : CompletableFuture.completedFuture(false));
        });
    }

    private CompletableFuture<Void> keepLast(String name, Rest rest) {
        return rest.count() == 1
                ? CompletableFuture.completedFuture(null)
                : StoredMetadata.FORMAT.move(
                        factory.getMetaStore(),
                        name,
                        LogKind.of(name).cursor(),
                        PositionFactory.create(
                                rest.last().ledgerId(), rest.last().entryId() - 1));
    }

    private <T> CompletableFuture<T> open(
            String name,
            Set<Long> abandoned,
            Set<Long> knownLost,
            Optional<Long> likelyLast,
            Function<LedgerMetadata, CompletableFuture<Void>> lastLedger,
            BooleanSupplier mayOpen,
            Function<LogParts, T> convert) {
        CompletableFuture<T> opened = Stages.ofProgram(() -> config(name), FailureContext.of(name, "open"))
                .thenCompose(config -> new LastLedgerCheck(
                                new StoredMetadata(factory.getMetaStore(), client, config), knownLost, lastLedger)
                        .check(name, abandoned, likelyLast)
                        .thenCompose(checked -> {
                            if (!mayOpen.getAsBoolean()) {
                                return CompletableFuture.failedFuture(superseded(name));
                            }
                            checked.missing()
                                    .ifPresent(ledger -> MissingLedgers.remember(factory.getMetaStore(), name, ledger));
                            return openChecked(name, config, checked, convert);
                        }))
                .exceptionallyCompose(failure -> checkBadVersion(name, failure));
        return Stages.classified(opened, FailureContext.of(name, "open"));
    }

    private <T> CompletableFuture<T> openChecked(
            String name, ManagedLedgerConfig config, LastLedgerCheck.Checked checked, Function<LogParts, T> convert) {
        StoredMetadata stored = new StoredMetadata(factory.getMetaStore(), client, config);
        EarlyReads early = EarlyReads.start(stored, batches, name, checked.ledgers(), checked.last());
        return Stages.call(() -> openManagedLedger(name, config, checked.last()))
                .thenCompose(managedLedger -> openCursor(managedLedger, early, convert))
                .whenComplete((opened, failure) -> {
                    if (failure != null) {
                        early.close();
                    }
                });
    }

    /** A managed ledger does not say which ledger it has failed to recover. {@code last} may be null. */
    private CompletableFuture<ManagedLedger> openManagedLedger(
            String name, ManagedLedgerConfig config, LedgerMetadata last) {
        return Callbacks.open(factory, name, config, () -> isOwned(name)).exceptionallyCompose(failure -> {
            if (last == null || FailureClassifier.kindOf(failure) != FailureKind.UNAVAILABLE) {
                return CompletableFuture.failedFuture(failure);
            }
            LogException unnamed = FailureClassifier.classify(failure, FailureContext.of(name, "open"));
            return CompletableFuture.failedFuture(new LogUnavailable(
                    unnamed.getMessage() + "; its last ledger " + last.getLedgerId() + " ends on bookies "
                            + last.getAllEnsembles().lastEntry().getValue(),
                    unnamed.getCause()));
        });
    }

    private static LogUnavailable superseded(String name) {
        return new LogUnavailable(
                "log " + name + ": cannot open: another attempt is still running, or the load has ended", null);
    }

    /** False in case of doubt. Must not fail, because the managed ledger would then wait forever. */
    private CompletableFuture<Boolean> isOwned(String name) {
        return Stages.call(ownership)
                .thenCompose(owned -> owned ? isLastOwner(name) : CompletableFuture.completedFuture(false))
                .exceptionally(failure -> false);
    }

    private CompletableFuture<Boolean> isLastOwner(String name) {
        ManagedLedger managedLedger = factory.getManagedLedgers().get(name);
        return managedLedger == null
                ? CompletableFuture.completedFuture(true)
                : StoredMetadata.listed(factory.getMetaStore(), name)
                        .thenApply(listing -> LogParts.isLastOwner(managedLedger, listing.ledgers()));
    }

    /**
     * A bad version does not prove that there is another owner: after a lost connection, the ZooKeeper client repeats a
     * write that may have been applied.
     */
    private <T> CompletableFuture<T> checkBadVersion(String name, Throwable failure) {
        if (FailureClassifier.kindOf(failure) != FailureKind.BAD_VERSION) {
            return CompletableFuture.failedFuture(failure);
        }
        return isOwned(name)
                .thenCompose(owned -> CompletableFuture.failedFuture(
                        owned
                                ? new LogUnavailable(
                                        "log " + name + ": cannot open: its metadata was changed concurrently, but"
                                                + " this node still owns the log; a retry can succeed",
                                        FailureClassifier.unwrap(failure))
                                : failure));
    }

    private ManagedLedgerConfig config(String name) {
        ManagedLedgerConfig config = configs.apply(name);
        config.setCreateIfMissing(true);
        if (LogKind.of(name) == LogKind.PENDING_ACKS) {
            config.setThrottleMarkDelete(0);
        }
        return config;
    }

    /** Closes the managed ledger if the cursor cannot be opened. */
    private <T> CompletableFuture<T> openCursor(
            ManagedLedger managedLedger, EarlyReads early, Function<LogParts, T> convert) {
        return Stages.call(() -> Callbacks.openCursor(
                        managedLedger, LogKind.of(managedLedger.getName()).cursor()))
                .thenApply(cursor -> convert.apply(
                        new LogParts(managedLedger, cursor, factory.getMetaStore(), client, batches, early)))
                .exceptionallyCompose(failure -> Stages.call(() -> Callbacks.close(managedLedger))
                        .handle((none, closeFailure) -> CompletableFuture.<T>failedFuture(failure))
                        .thenCompose(failed -> failed));
    }
}
