package io.ackrecovery.log.bookkeeper;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.BatchedReadEntryCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which ledgers are read in batches, and with which client. A bookie older than 4.17 cannot decode a batch
 * read: it closes the connection, and every request on that connection fails. So each bookie first gets one probe, and
 * a ledger is read in batches only if all its bookies have answered theirs. Thread-safe.
 */
public final class BatchReads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatchReads.class);

    /**
     * A ledger that does not exist. The response to a probe of an existing ledger would contain buffers, and the client
     * would leak one of them.
     */
    static final long NO_LEDGER = Long.MAX_VALUE;

    private final ReadSettings settings;
    private final ReadBudget budget;
    private final Map<BookieId, CompletableFuture<Boolean>> bookies = new ConcurrentHashMap<>();
    private final LazyClient client;
    private final LazyClient speculativeClient;
    private final Optional<Failover> failover;

    /** Incomplete while a slow copy is remembered, so that not every ledger has to find it again. */
    private volatile CompletableFuture<Void> slowCopy = CompletableFuture.completedFuture(null);

    /**
     * @param connect creates the client for batch reads. Use this client for nothing else: a bookie older than 4.17
     *     fails all requests on the connection of its probe. Called for the first long ledger; {@link #close()} closes
     *     the client
     */
    public BatchReads(ReadSettings settings, Supplier<? extends CompletionStage<BookKeeper>> connect) {
        this(settings, Optional.empty(), properties -> connect.get());
    }

    /**
     * @param failover if present, a further client repeats slow reads
     * @param connect creates a client with these properties
     */
    public BatchReads(
            ReadSettings settings,
            Optional<Failover> failover,
            Function<Map<String, Object>, CompletionStage<BookKeeper>> connect) {
        this.failover = failover;
        this.settings = settings;
        budget = new ReadBudget(settings.pipelineBytes());
        // Of two responses to a speculative batch read, BookKeeper 4.17 never releases the later one.
        client = new LazyClient(() -> connect.apply(Map.of("firstSpeculativeReadTimeout", 0)));
        speculativeClient =
                new LazyClient(() -> connect.apply(failover.orElseThrow().speculativeClient()));
    }

    /** For a process that only reads: one client for everything. Does not need to be closed. */
    public static BatchReads through(BookKeeper client, ReadSettings settings) {
        return new BatchReads(settings, () -> CompletableFuture.completedFuture(client));
    }

    ReadBudget budget() {
        return budget;
    }

    ReadSettings settings() {
        return settings;
    }

    /**
     * The client for reading this ledger in batches; empty if the ledger must be read entry by entry. Never fails.
     *
     * @param owner the client of the ledger's log, which may use another BookKeeper cluster
     */
    CompletableFuture<Optional<BookKeeper>> clientFor(long ledger, org.apache.bookkeeper.client.api.BookKeeper owner) {
        if (!settings.batches()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<LedgerMetadata> own = Stages.call(() -> owner.getLedgerMetadata(ledger));
        return client.get()
                .thenCompose(batchClient -> (owner == batchClient ? own : batchClient.getLedgerMetadata(ledger))
                        .thenCompose(metadata -> own.thenCompose(ofOwner -> isSameLedger(ofOwner, metadata)
                                ? allSupportBatches(batchClient, metadata)
                                : CompletableFuture.completedFuture(false)))
                        .thenApply(all -> all ? Optional.of(batchClient) : Optional.<BookKeeper>empty()))
                .completeOnTimeout(Optional.empty(), settings.batchTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.debug("Cannot read ledger in batches: ledger={}", ledger, failure);
                    return Optional.empty();
                });
    }

    /** Empty for a ledger with a single copy. */
    private Optional<Failover> failover(LedgerMetadata metadata) {
        return failover.filter(any -> metadata != null && metadata.getWriteQuorumSize() > 1);
    }

    /** How long a read of this ledger can take until every copy was asked; zero if there is no other copy. */
    Duration failoverTime(LedgerMetadata metadata) {
        // Before that, the choice of the client and a batch read can time out.
        return failover(metadata)
                .map(times -> times.timeToAsk(metadata.getWriteQuorumSize())
                        .plus(settings.batchTimeout().multipliedBy(2)))
                .orElse(Duration.ZERO);
    }

    /**
     * Empty unless the ledger is closed and replicated.
     *
     * @param open opens the ledger of {@code regular} with another client
     */
    Optional<HedgedReads> hedge(ReadHandle regular, Function<BookKeeper, CompletableFuture<ReadHandle>> open) {
        LedgerMetadata metadata = regular.getLedgerMetadata();
        // The metadata comes first: opening another cluster's ledger of this id would send requests to its bookies.
        Supplier<CompletableFuture<ReadHandle>> openSame = () -> speculativeClient
                .get()
                .thenCompose(own -> own.getLedgerMetadata(regular.getId())
                        .thenCompose(found -> isSameLedger(metadata, found)
                                ? open.apply(own)
                                : CompletableFuture.failedFuture(
                                        new IllegalStateException("another BookKeeper cluster"))));
        return failover(metadata)
                .filter(any -> metadata.isClosed())
                .map(times -> new HedgedReads(
                        regular, openSame, times.slowAfter(), !slowCopy.isDone(), this::rememberSlowCopy));
    }

    private void rememberSlowCopy() {
        if (slowCopy.isDone()) {
            slowCopy = new CompletableFuture<Void>()
                    .completeOnTimeout(null, settings.batchRecheck().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Ledger ids are unique only within one BookKeeper cluster. */
    private static boolean isSameLedger(LedgerMetadata one, LedgerMetadata other) {
        return one.getAllEnsembles().equals(other.getAllEnsembles())
                && one.getCtime() == other.getCtime()
                && one.getLength() == other.getLength();
    }

    private CompletableFuture<Boolean> allSupportBatches(BookKeeper batchClient, LedgerMetadata metadata) {
        if (LedgerReader.isStriped(metadata)) {
            return CompletableFuture.completedFuture(false);
        }
        List<CompletableFuture<Boolean>> answers = metadata.getAllEnsembles().values().stream()
                .flatMap(Collection::stream)
                .distinct()
                .map(bookie -> supportsBatches(batchClient, bookie))
                .toList();
        // A hanging bookie must not hold up a ledger that has another copy.
        Duration patience = failover(metadata)
                .map(times -> slowCopy.isDone() ? times.slowAfter() : Duration.ZERO)
                .orElse(settings.batchTimeout());
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(all -> answers.stream().allMatch(answer -> answer.getNow(false)));
    }

    /** Probes the bookie once per {@code batchRecheck}, because it may have been upgraded or restarted. */
    private CompletableFuture<Boolean> supportsBatches(BookKeeper batchClient, BookieId bookie) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = bookies.putIfAbsent(bookie, answer);
        if (previous != null) {
            return previous;
        }
        CompletableFuture.delayedExecutor(settings.batchRecheck().toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> bookies.remove(bookie, answer));
        answer.completeOnTimeout(false, settings.batchTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(decoded -> {
                    if (!decoded) {
                        LOG.info("Bookie does not answer batch reads, reading entry by entry: bookie={}", bookie);
                    }
                });
        BatchedReadEntryCallback callback = (code, ledgerId, first, entries, context) ->
                answer.complete(code == BKException.Code.NoSuchLedgerExistsException);
        batchClient
                .getClientCtx()
                .getBookieClient()
                .batchReadEntries(bookie, NO_LEDGER, 0, 1, 1, callback, null, BookieProtocol.FLAG_NONE);
        return answer;
    }

    /** Ledgers that are opened after this are read entry by entry. May block for several seconds. */
    @Override
    public void close() {
        client.close();
        speculativeClient.close();
    }
}
