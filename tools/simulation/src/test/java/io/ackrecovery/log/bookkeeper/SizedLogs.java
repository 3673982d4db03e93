package io.ackrecovery.log.bookkeeper;

import com.google.common.reflect.Reflection;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.Timing;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.ackrecovery.simulation.time.EventLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.client.impl.LedgerEntriesImpl;
import org.apache.bookkeeper.client.impl.LedgerEntryImpl;
import org.apache.bookkeeper.client.impl.OpenBuilderBase;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;

/** The product's logs over ledger handles in virtual time, whose entries have only a size. Watches each copy of them. */
final class SizedLogs implements PendingAckLogs, Timing {

    static final int MAX_ENTRY_BYTES = 5_000_000;

    private static final byte[] ZEROS = new byte[MAX_ENTRY_BYTES];

    /** Where the only ledger of a log is. */
    enum Storage {
        BOOKIES,
        /** The metadata has no size, so the first read does not know what to expect. */
        OPEN_LEDGER,
        TIERED,
        /** The replay reads another view than the one that it has opened, as a coordinator with batches does. */
        SECOND_VIEW,
        /** Every tenth read fails. */
        FLAKY,
        /** Delivers one entry of the largest size, and never answers again. */
        HANGING
    }

    private record Copy(WeakReference<byte[]> payload, int bytes) {}

    private EventLoop loop;
    private final BatchReads batches;
    private final List<Stored> logs = new ArrayList<>();
    private final Map<Storage, BookKeeper> clients = new EnumMap<>(Storage.class);
    private final List<Copy> copies = new ArrayList<>();
    private long copiedBytes;
    private Optional<BookieModel> bookies = Optional.empty();

    SizedLogs(EventLoop loop, ReadSettings settings) {
        this.loop = loop;
        batches = new BatchReads(settings, Optional.empty(), properties -> new CompletableFuture<>(), this);
        OffloaderCalls.OF_PROCESS.matchStockThreads(8, 8);
    }

    /** Returns the name of the new log. */
    String add(Storage storage, int[] sizes) {
        return add(storage, sizes, Duration.ZERO);
    }

    /** @param delay of each answer, in addition to that of healthy storage */
    String add(Storage storage, int[] sizes, Duration delay) {
        logs.add(new Stored(logs.size(), storage, sizes, delay));
        return Integer.toString(logs.size() - 1);
    }

    /** For the reads that are sent from now on. */
    void setDelay(String log, Duration delay) {
        logs.get(Integer.parseInt(log)).delay = delay;
    }

    /** Lets this model serve all reads from now on. */
    void serveFrom(BookieModel model) {
        bookies = Optional.of(model);
    }

    /** Windows and the budget know an urgent log by the name of its managed ledger. */
    void belongsToCoordinator(String log) {
        logs.get(Integer.parseInt(log)).isCoordinator = true;
    }

    /** At least the bytes of all reachable copies. Exactly those if it exceeds the limit: the collector has then counted. */
    long heldBytes(long limit) {
        if (copiedBytes > limit) {
            System.gc();
            copies.removeIf(copy -> copy.payload().refersTo(null));
            copiedBytes = copies.stream().mapToLong(Copy::bytes).sum();
        }
        return copiedBytes;
    }

    /** The windows of a client stay on the heap while the client does, and they refer to this object as their clock. */
    void forget() {
        copies.clear();
        bookies = Optional.empty();
        clients.clear();
        logs.clear();
        loop = null;
    }

    long reservedBytes() {
        return batches.budget().total();
    }

    @Override
    public long nanos() {
        return loop.nanos();
    }

    @Override
    public void after(long nanos, Runnable task) {
        loop.after(nanos, task);
    }

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        Stored stored = logs.get(Integer.parseInt(name));
        BookKeeperLog first = view(name, stored);
        if (stored.storage != Storage.SECOND_VIEW) {
            return CompletableFuture.completedFuture(first);
        }
        BookKeeperLog second = view(name, stored);
        second.joinBudgetOf(first);
        return CompletableFuture.completedFuture(new ForwardingLog(first) {
            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                return second.read(from, maxEntries, maxBytes);
            }

            @Override
            public CompletionStage<Void> close() {
                return first.close().thenCompose(closed -> second.close());
            }
        });
    }

    ReadWindows windows(Storage storage) {
        return ReadWindows.of(client(storage), this);
    }

    private BookKeeper client(Storage storage) {
        return clients.computeIfAbsent(
                storage,
                first -> Reflection.newProxy(BookKeeper.class, (self, method, arguments) -> new OpenBuilderBase() {
                    @Override
                    public CompletableFuture<ReadHandle> execute() {
                        return logs.get((int) ledgerId).open();
                    }
                }));
    }

    private BookKeeperLog view(String name, Stored log) {
        ManagedLedgerConfig config = new ManagedLedgerConfig()
                .setLedgerOffloader(Reflection.newProxy(
                        LedgerOffloader.class,
                        (self, method, arguments) -> method.getName().equals("readOffloaded") ? log.open() : null));
        BookKeeper client = client(log.storage);
        LedgerChain chain = new LedgerChain(
                log.isCoordinator ? LogKind.logOfCoordinator(log.id) : name,
                new LogPosition(log.id, log.sizes.length - 1),
                List.of(log.listed()));
        return new BookKeeperLog(
                new LedgerOpener(client, config, batches), chain, new LogPosition(log.id, -1), Set.of(), Losses.NONE) {
            @Override
            CompletableFuture<Optional<Ledger>> stillNeeded(Ledger ledger) {
                return CompletableFuture.completedFuture(Optional.of(ledger));
            }

            @Override
            public CompletionStage<Void> confirmOwned() {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletionStage<Void> trim(LogPosition upTo) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    private final class Stored {
        private final long id;
        private final Storage storage;
        private final int[] sizes;
        private final long length;
        private Duration delay;
        private boolean hangs;
        private boolean isCoordinator;

        Stored(long id, Storage storage, int[] sizes, Duration delay) {
            this.delay = delay;
            this.id = id;
            this.storage = storage;
            this.sizes = sizes;
            length = storage == Storage.OPEN_LEDGER
                    ? 0
                    : IntStream.of(sizes).asLongStream().sum();
        }

        Ledger listed() {
            Optional<Offloaded> copy = Optional.of(new Offloaded(UUID.randomUUID(), Map.of(), true));
            return new Ledger(id, sizes.length, length, 0, copy.filter(any -> storage == Storage.TIERED));
        }

        CompletableFuture<ReadHandle> open() {
            return CompletableFuture.completedFuture(Reflection.newProxy(
                    ReadHandle.class, (self, method, arguments) -> switch (method.getName()) {
                        case "getId" -> id;
                        case "getLength" -> length;
                        case "getLastAddConfirmed" -> sizes.length - 1L;
                        case "readAsync" -> read((Long) arguments[0], (Long) arguments[1]);
                        case "closeAsync" -> CompletableFuture.completedFuture(null);
                        default -> null;
                    }));
        }

        private CompletableFuture<LedgerEntries> read(long first, long last) {
            CompletableFuture<LedgerEntries> answer = new CompletableFuture<>();
            if (hangs) {
                return answer;
            }
            List<LedgerEntry> entries = new ArrayList<>();
            for (long entry = first; entry <= last; entry++) {
                int size = sizes[(int) entry];
                hangs |= storage == Storage.HANGING && size == MAX_ENTRY_BYTES;
                entries.add(LedgerEntryImpl.create(id, entry, size, new WatchedBuffer(size)));
            }
            boolean fails = storage == Storage.FLAKY && loop.random().nextInt(10) == 0;
            long served = bookies.map(model -> model.serve(id, sizes, (int) first, (int) last, loop.nanos()))
                    .orElse(0L);
            loop.after(served + delay.plusMillis(loop.random().nextInt(1, 10)).toNanos(), () -> {
                if (fails) {
                    answer.completeExceptionally(new BKException.BKTimeoutException());
                } else {
                    answer.complete(LedgerEntriesImpl.create(entries));
                }
            });
            return answer;
        }
    }

    private final class WatchedBuffer extends UnpooledHeapByteBuf {
        WatchedBuffer(int size) {
            super(UnpooledByteBufAllocator.DEFAULT, ZEROS, ZEROS.length);
            writerIndex(size);
        }

        @Override
        public ByteBuf getBytes(int index, byte[] destination) {
            copies.add(new Copy(new WeakReference<>(destination), destination.length));
            copiedBytes += destination.length;
            return this;
        }
    }
}
