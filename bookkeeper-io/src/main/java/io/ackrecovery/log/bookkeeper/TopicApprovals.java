package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreException.BadVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms the approved gaps of topics. An admin of a tenant can set the property of {@link StoredApprovals} on a
 * topic, so a gap counts only if it is also in a record that only brokers write. Earlier versions wrote no such record:
 * the property alone suffices for a ledger that was closed before {@link #requireFrom}, and no longer exists. Thread-safe.
 */
public final class TopicApprovals {
    private static final Logger LOG = LoggerFactory.getLogger(TopicApprovals.class);

    private static final String REQUIRED_FROM = "/ack-recovery/approvals-required-from";
    private static final String RECORDS = "/ack-recovery/approvals/";
    private static final long ABSENT = -1;
    private static final int LEDGERS_AT_ONCE = 32;

    private final MetadataStore store;

    /** @param store the local metadata store of the Pulsar cluster */
    public TopicApprovals(MetadataStore store) {
        this.store = store;
    }

    /** Only the first call in a Pulsar cluster has an effect. */
    public CompletableFuture<Void> requireFrom(long epochMillis) {
        return Stages.orElse(
                put(REQUIRED_FROM, Long.toString(epochMillis), ABSENT), BadVersionException.class::isInstance, null);
    }

    /**
     * Returns the log without its unconfirmed approvals. Makes no request if it has no approvals at all.
     *
     * @param topic has not been read yet
     * @param stored has the metadata of the topic and its ledgers
     */
    public CompletableFuture<PendingAckLog> confirmed(PendingAckLog topic, StoredMetadata stored) {
        ApprovedGaps claimed = topic.approved();
        if (claimed.isEmpty()) {
            return CompletableFuture.completedFuture(new ConfirmedLog(topic, claimed));
        }
        CompletableFuture<PendingAckLog> log = store.get(path(topic.name()))
                .thenApply(TopicApprovals::gaps)
                .thenCompose(recorded -> deletedEarlierLedgers(
                                topic.name(),
                                ledgersOf(claimed)
                                        .filter(ledger -> !recorded.ledgers().contains(ledger))
                                        .collect(Collectors.toSet()),
                                stored)
                        .thenApply(recorded::and))
                .thenApply(allowed -> new ConfirmedLog(topic, retain(topic.name(), claimed, allowed)));
        return Stages.classified(log, FailureContext.of(topic.name(), "read its approved gaps"));
    }

    /** @param topic the name of its managed ledger */
    public CompletableFuture<Void> delete(String topic) {
        return store.delete(path(topic), Optional.empty());
    }

    /** Whether a topic with these properties can have a record. */
    public static boolean hasAny(Map<String, String> properties) {
        return properties.containsKey(StoredApprovals.PROPERTY);
    }

    /** Whether the property of this topic names that ledger or a later one. It need not be confirmed. */
    public static boolean hasAnyFrom(ManagedLedger topic, long ledger) {
        return !StoredApprovals.read(topic.getName(), topic.getProperties(), new LogPosition(ledger, -1))
                .isEmpty();
    }

    private static Stream<Long> ledgersOf(ApprovedGaps gaps) {
        return Stream.concat(gaps.ledgers().stream(), EntrySet.copyOf(gaps.entries()).byLedger().keySet().stream());
    }

    /** Nothing shows who has set the property, so it must not give up data that can return. */
    private CompletableFuture<ApprovedGaps> deletedEarlierLedgers(
            String topic, Set<Long> claimed, StoredMetadata stored) {
        return store.get(REQUIRED_FROM)
                .thenApply(found -> found.map(TopicApprovals::time).orElse(Long.MAX_VALUE))
                .thenCombine(
                        stored.ledgers(topic),
                        (requiredFrom, ledgers) -> ledgers.stream()
                                .filter(ledger -> claimed.contains(ledger.id())
                                        && ledger.offloaded().isEmpty())
                                .filter(ledger -> ledger.closedAt() > 0 && ledger.closedAt() < requiredFrom)
                                .map(Ledger::id)
                                .toList())
                .thenCompose(earlier -> Stages.forEach(
                        earlier,
                        LEDGERS_AT_ONCE,
                        ledger -> stored.ledgerMetadata(ledger)
                                .thenApply(found -> Optional.of(ledger).filter(deleted -> found.isEmpty()))))
                .thenApply(deleted -> new ApprovedGaps(
                        deleted.stream().flatMap(Optional::stream).collect(Collectors.toSet()), Set.of()));
    }

    private static ApprovedGaps retain(String topic, ApprovedGaps claimed, ApprovedGaps allowed) {
        ApprovedGaps confirmed = new ApprovedGaps(
                claimed.ledgers().stream().filter(allowed.ledgers()::contains).collect(Collectors.toSet()),
                EntrySet.copyOf(claimed.entries())
                        .plus(allowed.entries())
                        .coveredBy(claimed)
                        .coveredBy(allowed));
        if (!confirmed.covers(claimed)) {
            LOG.info("Ignoring approved gaps that no broker has confirmed: log={}", topic);
        }
        return confirmed;
    }

    private static ApprovedGaps gaps(Optional<GetResult> record) {
        return record.map(found -> StoredApprovals.read(
                        found.getStat().getPath(), Map.of(StoredApprovals.PROPERTY, text(found)), LogPosition.EARLIEST))
                .orElse(ApprovedGaps.NONE);
    }

    /** A malformed time exempts no ledger. */
    private static long time(GetResult found) {
        return text(found).matches("[0-9]{1,18}") ? Long.parseLong(text(found)) : 0;
    }

    private static String text(GetResult found) {
        return new String(found.getValue(), StandardCharsets.UTF_8).strip();
    }

    private static String path(String topic) {
        return RECORDS + URLEncoder.encode(topic, StandardCharsets.UTF_8);
    }

    private CompletableFuture<Void> put(String path, String text, long version) {
        return Stages.call(() -> store.put(path, text.getBytes(StandardCharsets.UTF_8), Optional.of(version)))
                .thenApply(stat -> null);
    }

    private final class ConfirmedLog extends ForwardingLog {
        private final AtomicReference<ApprovedGaps> confirmed;

        ConfirmedLog(PendingAckLog topic, ApprovedGaps confirmed) {
            super(topic);
            this.confirmed = new AtomicReference<>(confirmed);
        }

        @Override
        public ApprovedGaps approved() {
            return Objects.requireNonNull(confirmed.get());
        }

        /** A topic must hide each entry that its replay has not read, and would hide committed ones with a copy. */
        @Override
        public boolean skipsOnlyUnreadable() {
            return true;
        }

        @Override
        public CompletionStage<Void> approve(ApprovedGaps gaps) {
            // A read-only log accepts an approval without storing it.
            CompletionStage<Void> stored = super.approve(gaps)
                    .thenCompose(none ->
                            log instanceof ManagedLedgerLog ? confirm(gaps) : CompletableFuture.completedFuture(null));
            return Stages.classified(stored, FailureContext.of(name(), "store its approved gaps"));
        }

        /** Conditional, so that a call that has timed out cannot undo a later one. */
        private CompletableFuture<Void> confirm(ApprovedGaps gaps) {
            LogPosition start = startingPoint().orElse(LogPosition.EARLIEST);
            return store.get(path(name()))
                    .thenCompose(found -> put(
                            path(name()),
                            gaps(found).after(start).and(gaps).toText(),
                            found.map(record -> record.getStat().getVersion()).orElse(ABSENT)))
                    .thenRun(() -> confirmed.accumulateAndGet(gaps, ApprovedGaps::and))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new LogUnavailable(
                            "log " + name() + ": cannot confirm its approved gaps in the metadata store",
                            FailureClassifier.unwrap(failure))));
        }
    }
}
