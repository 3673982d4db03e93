package io.ackrecovery.log.bookkeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedgerException.OffloadReadHandleClosedException;
import org.apache.bookkeeper.mledger.OffloadedLedgerHandle;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;

/** Tiered storage in memory, as {@link OffloaderContract} describes it. */
public final class MemoryOffloader implements LedgerOffloader {
    final List<Map<String, String>> reads = new CopyOnWriteArrayList<>();
    private final Map<UUID, List<byte[]>> stored;

    final List<FakeHandle> handles = new CopyOnWriteArrayList<>();
    private final List<Long> entriesPerCall = new CopyOnWriteArrayList<>();
    private final OffloadPoliciesImpl policies = new OffloadPoliciesImpl();

    /** Reads are answered when this completes. */
    volatile CompletableFuture<Void> answering = CompletableFuture.completedFuture(null);

    /** The failure of opening a ledger; null for success. */
    volatile Throwable failure;

    /** The failure of reading an entry; null for success. */
    volatile Throwable readFailure;

    /** After a failed read, Pulsar 5 looks for the bookies of any handle without this interface. */
    private static class Handle extends FakeHandle implements OffloadedLedgerHandle {
        Handle(long ledger, List<byte[]> payloads) {
            super(ledger, payloads);
        }
    }

    public MemoryOffloader() {
        this(new ConcurrentHashMap<>());
    }

    private MemoryOffloader(Map<UUID, List<byte[]>> stored) {
        this.stored = stored;
    }

    /** A healthy offloader for the same objects, as a broker creates one for a changed policy. */
    public MemoryOffloader with(Consumer<OffloadPoliciesImpl> settings) {
        MemoryOffloader other = new MemoryOffloader(stored);
        settings.accept(other.policies);
        return other;
    }

    public void failToOpen(Throwable with) {
        failure = with;
    }

    public void answerAfter(CompletableFuture<Void> hang) {
        answering = hang;
    }

    public int opens() {
        return reads.size();
    }

    public List<Long> entriesPerCall() {
        return List.copyOf(entriesPerCall);
    }

    @Override
    public Map<String, String> getOffloadDriverMetadata() {
        return Map.of("bucket", OffloaderContract.BUCKET);
    }

    @Override
    public String getOffloadDriverName() {
        return "memory";
    }

    @Override
    public CompletableFuture<Void> offload(ReadHandle ledger, UUID id, Map<String, String> extra) {
        return ledger.readAsync(0, ledger.getLastAddConfirmed()).thenAccept(entries -> {
            try (entries) {
                List<byte[]> payloads = new ArrayList<>();
                for (LedgerEntry entry : entries) {
                    payloads.add(entry.getEntryBytes().clone());
                }
                stored.put(id, payloads);
            }
        });
    }

    @Override
    public CompletableFuture<ReadHandle> readOffloaded(long ledger, UUID id, Map<String, String> driverMetadata) {
        reads.add(driverMetadata);
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (!stored.containsKey(id)) {
            return CompletableFuture.failedFuture(new BKException.BKNoSuchLedgerExistsException());
        }
        FakeHandle handle = new Handle(ledger, stored.get(id)) {
            @Override
            CompletableFuture<LedgerEntries> entries(long first, long last) {
                entriesPerCall.add(last - first + 1);
                Throwable refusal = refusal(last);
                return answering.thenCompose(
                        now -> refusal == null ? super.entries(first, last) : CompletableFuture.failedFuture(refusal));
            }

            private Throwable refusal(long last) {
                if (isClosed()) {
                    return new OffloadReadHandleClosedException();
                }
                if (last > getLastAddConfirmed()) {
                    return new BKException.BKIncorrectParameterException();
                }
                return stored.containsKey(id) ? readFailure : new BKException.BKNoSuchLedgerExistsException();
            }
        };
        handles.add(handle);
        return CompletableFuture.completedFuture(handle);
    }

    @Override
    public CompletableFuture<Void> deleteOffloaded(long ledger, UUID id, Map<String, String> driverMetadata) {
        stored.remove(id);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public OffloadPoliciesImpl getOffloadPolicies() {
        return policies;
    }

    @Override
    public void close() {
        stored.clear();
    }
}
