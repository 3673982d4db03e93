package io.ackrecovery.log.bookkeeper;

import com.google.common.collect.MapMaker;
import io.ackrecovery.log.internal.Timing;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.BatchedReadEntryCallback;
import org.apache.pulsar.metadata.bookkeeper.AbstractMetadataDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which bookies are read in batches, and with which client. A bookie older than 4.17 cannot decode a batch
 * read: it closes the connection, and every request on that connection fails. So each bookie first gets one probe, and
 * is read entry by entry until it has answered. Thread-safe.
 */
public final class BatchReads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatchReads.class);

    /**
     * A ledger that does not exist. The response to a probe of an existing ledger would contain buffers, and the client
     * would leak one of them.
     */
    static final long NO_LEDGER = Long.MAX_VALUE;

    private static final Duration DEFAULT_HEDGE_AFTER = Duration.ofMillis(500);

    /** A bookie that takes longer for a batch is so busy that single reads lose little. */
    private static final Duration MAX_BATCH_WAIT = Duration.ofSeconds(2);

    /** Fewer entries are not worth a probe, or the creation of a client. */
    private static final int MIN_ENTRIES = 5;

    private final Semaphore earlyReads = new Semaphore(EarlyReads.MAX_LOGS);
    private final ReadSettings settings;
    private final Timing timing;
    private final ReadBudget budget;
    private final Map<BookieId, CompletableFuture<Boolean>> bookies = new ConcurrentHashMap<>();
    private final LazyClient client;
    private final Optional<Failover> failover;

    /** The clients that are known to use the same BookKeeper cluster as {@link #client}, or are being compared. */
    private final Map<Object, CompletableFuture<Boolean>> owners =
            new MapMaker().weakKeys().makeMap();

    /** Of {@link #client}, which is never replaced; null until it is first needed. */
    private volatile Protocol protocol;

    /** From {@link #prepare} to {@link #close}. */
    private volatile boolean renewsProbes;

    /** Each lookup in a client's configuration parses text. */
    private record Protocol(boolean allowsBatches, int maxFrameBytes) {}

    /**
     * @param connect creates the client for batch reads. Use this client for nothing else: a bookie older than 4.17
     *     fails all requests on the connection of its probe. Called by {@link #prepare}, or for the first ledger;
     *     {@link #close()} closes the client
     */
    public BatchReads(ReadSettings settings, Supplier<? extends CompletionStage<BookKeeper>> connect) {
        this(settings, Optional.empty(), properties -> connect.get());
    }

    /**
     * @param failover if empty, slow reads are repeated after half a second, and get no extra time to ask every copy
     * @param connect creates a client with these properties
     */
    public BatchReads(
            ReadSettings settings,
            Optional<Failover> failover,
            Function<Map<String, Object>, CompletionStage<BookKeeper>> connect) {
        this(settings, failover, connect, Timing.SYSTEM);
    }

    /** @param timing of the budget and the windows */
    BatchReads(
            ReadSettings settings,
            Optional<Failover> failover,
            Function<Map<String, Object>, CompletionStage<BookKeeper>> connect,
            Timing timing) {
        this.timing = timing;
        this.failover = failover;
        this.settings = settings;
        budget = new ReadBudget(settings.pipelineBytes(), settings.sharedBytes(), settings.guaranteedBytes(), timing);
        client = new LazyClient(() -> connect.apply(Map.of()));
    }

    /**
     * For a process that only reads: one client for everything. Only ledgers with more than 100 entries are read in
     * batches. Does not need to be closed.
     */
    public static BatchReads through(BookKeeper client, ReadSettings settings) {
        return new BatchReads(settings, () -> CompletableFuture.completedFuture(client));
    }

    /**
     * For reads outside a replay, whose caller holds one batch: entry by entry. Has no budget, so it does not replace the
     * one that the replays have set for the same client. Does not need to be closed.
     */
    public static BatchReads none() {
        return new BatchReads(new ReadSettings(false, ReadSettings.DEFAULT.batchTimeout()), CompletableFuture::new);
    }

    /**
     * Creates the client and probes the running bookies, so that the first log is read in batches too. Until {@link
     * #close}, the probe of a bookie that has answered is repeated instead of expiring. Never fails, and nothing needs to
     * wait for it: what it does not achieve is tried again for the first ledger.
     */
    public CompletableFuture<Void> prepare() {
        if (!settings.batches()) {
            return CompletableFuture.completedFuture(null);
        }
        renewsProbes = true;
        return client.get()
                .thenCompose(batchClient -> protocol(batchClient).allowsBatches()
                        ? RegisteredBookies.running(batchClient).thenCompose(running -> probeAll(batchClient, running))
                        : CompletableFuture.completedFuture(null))
                .exceptionally(failure -> {
                    LOG.debug("Cannot prepare batch reads", failure);
                    return null;
                });
    }

    private CompletableFuture<Void> probeAll(BookKeeper batchClient, Set<BookieId> running) {
        return CompletableFuture.allOf(
                running.stream().map(bookie -> probe(batchClient, bookie)).toArray(CompletableFuture[]::new));
    }

    Timing timing() {
        return timing;
    }

    ReadBudget budget() {
        return budget;
    }

    /** One permit for each open {@link EarlyReads}. */
    Semaphore earlyReads() {
        return earlyReads;
    }

    boolean readsInAdvance() {
        return settings.pipelineBytes() > 0;
    }

    /** How long a read waits for one copy at least, before it is repeated on another. */
    Duration hedgeAfter() {
        return failover.map(Failover::slowAfter).orElse(DEFAULT_HEDGE_AFTER);
    }

    /**
     * The client for reading this ledger in batches; empty if the ledger must be read entry by entry. Never fails.
     *
     * @param owner the client of the ledger's log, which may use another BookKeeper cluster
     */
    CompletableFuture<Optional<BookKeeper>> clientFor(Ledger ledger, LedgerMetadata metadata, BookKeeper owner) {
        if (!settings.batches() || ledger.entries() < MIN_ENTRIES) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The probe of an old bookie fails the other requests of its client. A short ledger is not worth that.
        boolean isLong = ledger.entries() > EntrySource.MAX_SINGLE_READS;
        return client.get()
                .thenCompose(batchClient -> (protocol(batchClient).allowsBatches() && (isLong || batchClient != owner)
                                ? isSameCluster(batchClient, owner, ledger.id(), metadata)
                                : CompletableFuture.completedFuture(false))
                        .thenApply(same -> same ? Optional.of(batchClient) : Optional.<BookKeeper>empty()))
                .exceptionally(failure -> {
                    LOG.debug("Cannot read ledger in batches: ledger={}", ledger.id(), failure);
                    return Optional.empty();
                });
    }

    /** A larger response would break the connection. */
    int maxBatchBytes(BookKeeper batchClient) {
        return protocol(batchClient).maxFrameBytes();
    }

    /** Such an admin owns nothing, and need not be closed. */
    private static ClientConfiguration confOf(BookKeeper client) {
        return new BookKeeperAdmin(client).getConf();
    }

    private Protocol protocol(BookKeeper batchClient) {
        if (protocol == null) {
            ClientConfiguration conf = confOf(batchClient);
            protocol = new Protocol(
                    conf.isBatchReadEnabled() && conf.getUseV2WireProtocol(), conf.getNettyMaxFrameSizeBytes());
        }
        return protocol;
    }

    private CompletableFuture<Boolean> isSameCluster(
            BookKeeper batchClient, BookKeeper owner, long ledger, LedgerMetadata metadata) {
        if (owner == batchClient) {
            return CompletableFuture.completedFuture(true);
        }
        if (!owners.containsKey(owner) && hasSameMetadata(confOf(batchClient), confOf(owner))) {
            owners.put(owner, CompletableFuture.completedFuture(true));
        }
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        // Only a closed ledger has a length, so only it is evidence for the owner's other ledgers.
        CompletableFuture<Boolean> known = metadata.isClosed() ? owners.putIfAbsent(owner, answer) : owners.get(owner);
        if (known != null) {
            return known;
        }
        Stages.call(() -> batchClient.getLedgerMetadata(ledger))
                .thenApply(found -> isSameLedger(metadata, found))
                .orTimeout(settings.batchTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((same, failure) -> {
                    if (failure != null || !same) {
                        owners.remove(owner, answer);
                    }
                    answer.complete(failure == null && same);
                });
        return answer;
    }

    /** Pulsar's driver ignores the address if it is given an open store. */
    private static boolean hasSameMetadata(ClientConfiguration one, ClientConfiguration other) {
        String address = one.getMetadataServiceUriUnchecked();
        return address != null
                && address.equals(other.getMetadataServiceUriUnchecked())
                && Objects.equals(
                        one.getProperty(AbstractMetadataDriver.METADATA_STORE_INSTANCE),
                        other.getProperty(AbstractMetadataDriver.METADATA_STORE_INSTANCE));
    }

    /** How long a read of this ledger can take until every copy was asked; zero if there is no other copy. */
    Duration failoverTime(LedgerMetadata metadata) {
        return failover.filter(any -> metadata != null && metadata.getWriteQuorumSize() > 1)
                .map(times -> times.timeToAsk(metadata.getWriteQuorumSize()))
                .orElse(Duration.ZERO);
    }

    /** Ledger ids are unique only within one BookKeeper cluster. */
    static boolean isSameLedger(LedgerMetadata one, LedgerMetadata other) {
        return one.getAllEnsembles().equals(other.getAllEnsembles())
                && one.getCtime() == other.getCtime()
                && one.getLength() == other.getLength();
    }

    /** Whether the bookie has answered its latest probe. */
    boolean supports(BookieId bookie) {
        CompletableFuture<Boolean> answer = bookies.get(bookie);
        return answer != null && answer.getNow(false);
    }

    /** The bookie may have been replaced by an older version, so it needs another probe. */
    void onDisconnected(BookieId bookie) {
        bookies.computeIfPresent(bookie, (same, answer) -> answer.getNow(false) ? null : answer);
    }

    /**
     * The connections of the second client can fall silent alone, as when a firewall forgets them. So a batch that is not
     * answered in time ends the batches of its bookie until the next probe.
     *
     * @param inTime the answer completes this with true
     */
    void watch(BookieId bookie, CompletableFuture<Boolean> inTime, Runnable ifLate) {
        inTime.completeOnTimeout(false, MAX_BATCH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(isAnswered -> {
                    if (!isAnswered) {
                        pause(bookie);
                        ifLate.run();
                    }
                });
    }

    private void pause(BookieId bookie) {
        CompletableFuture<Boolean> paused = CompletableFuture.completedFuture(false);
        bookies.put(bookie, paused);
        timing.after(settings.batchRecheck().toNanos(), () -> bookies.remove(bookie, paused));
    }

    /** Probes the bookie once per {@code batchRecheck}, because it may have been upgraded or restarted. */
    CompletableFuture<Boolean> probe(BookKeeper batchClient, BookieId bookie) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = bookies.putIfAbsent(bookie, answer);
        if (previous != null) {
            return previous;
        }
        sendProbe(batchClient, bookie, answer);
        expireLater(batchClient, bookie, answer);
        return answer;
    }

    private void expireLater(BookKeeper batchClient, BookieId bookie, CompletableFuture<Boolean> answer) {
        CompletableFuture.delayedExecutor(settings.batchRecheck().toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (renewsProbes && answer.getNow(false) && answer.equals(bookies.get(bookie))) {
                        renew(batchClient, bookie, answer);
                    } else {
                        bookies.remove(bookie, answer);
                    }
                });
    }

    /** Logs that load seldom would otherwise never find a valid answer. The old one counts until the new one is there. */
    private void renew(BookKeeper batchClient, BookieId bookie, CompletableFuture<Boolean> old) {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        sendProbe(batchClient, bookie, next);
        next.thenRun(() -> {
            if (bookies.replace(bookie, old, next)) {
                expireLater(batchClient, bookie, next);
            }
        });
    }

    private void sendProbe(BookKeeper batchClient, BookieId bookie, CompletableFuture<Boolean> answer) {
        answer.completeOnTimeout(false, settings.batchTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(decoded -> {
                    if (!decoded) {
                        LOG.info("Bookie does not answer batch reads, reading entry by entry: bookie={}", bookie);
                    }
                });
        BatchedReadEntryCallback callback = (code, ledgerId, first, entries, context) ->
                answer.complete(code == BKException.Code.NoSuchLedgerExistsException);
        // On a thread of the client, because connecting resolves a name. If that fails, the probe times out.
        Stages.call(() -> CompletableFuture.runAsync(
                () -> batchClient
                        .getClientCtx()
                        .getBookieClient()
                        .batchReadEntries(bookie, NO_LEDGER, 0, 1, 1, callback, null, BookieProtocol.FLAG_NONE),
                batchClient.getMainWorkerPool()));
    }

    /** After this, all ledgers are read entry by entry. May block for several seconds. */
    @Override
    public void close() {
        renewsProbes = false;
        client.close();
    }
}
