package io.ackrecovery.log.bookkeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toCollection;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import io.ackrecovery.log.bookkeeper.SnapshotDecoder.Snapshot;
import io.ackrecovery.log.bookkeeper.SnapshotTopics.Content;
import io.ackrecovery.log.bookkeeper.SnapshotTopics.Partitioning;
import io.ackrecovery.log.internal.PartitionedSegments;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Listing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The snapshots of transaction buffers. A broker writes them to a system topic of each namespace, and replays a topic from its last
 * snapshot. Reads each of these system topics once. Thread-safe.
 */
public final class BufferSnapshots {

    /**
     * The property with which the plug-in marks the managed ledger of a topic that has transactions. Without it, nothing would distinguish a
     * topic that has lost its snapshot from one that never had a transaction, whose messages can all be read.
     */
    public static final String HAD_TRANSACTIONS = "ackRecoveryTransactions";

    /** A segment has 256 KiB by default. */
    private static final int SEGMENTS_AT_ONCE = 4;

    /** The system topics to which Pulsar gives no transaction buffer. */
    private static final Pattern WITHOUT_BUFFER = Pattern.compile(
            ".*/(__change_events|__transaction_buffer_snapshot(_indexes|_segments)?)(-partition-\\d+)?");

    private final StoredMetadata stored;
    private final SnapshotFormat format;
    private final Partitioning partitioning;
    private final Map<String, CompletableFuture<List<Content>>> namespaces = new ConcurrentHashMap<>();

    public BufferSnapshots(StoredMetadata stored) {
        this(stored, SnapshotFormat.UNKNOWN, Partitioning.UNKNOWN);
    }

    public BufferSnapshots(StoredMetadata stored, SnapshotFormat format, Partitioning partitioning) {
        this.stored = stored;
        this.format = format;
        this.partitioning = partitioning;
    }

    /** Whether the topic has, or had, transactions. True for every topic whose snapshot may be lost. */
    public CompletableFuture<Boolean> hasTransactions(String topic) {
        return isMarked(topic)
                .thenCompose(marked ->
                        marked ? completedFuture(true) : mayHaveSnapshot(topic).exceptionally(unavailable -> false));
    }

    /** Like {@link #hasTransactions}, but fails if the answer depends on snapshots that are unavailable. */
    public CompletableFuture<Boolean> checkForTransactions(String topic) {
        return isMarked(topic).thenCompose(marked -> marked ? completedFuture(true) : mayHaveSnapshot(topic));
    }

    private CompletableFuture<Boolean> isMarked(String topic) {
        return stored.properties(topic).thenApply(properties -> properties.containsKey(HAD_TRANSACTIONS));
    }

    private CompletableFuture<Boolean> mayHaveSnapshot(String topic) {
        return contents(topic)
                .thenApply(contents -> contents.stream()
                        .anyMatch(content -> content.damage().isPresent()
                                || content.snapshots().containsKey(topic)));
    }

    /**
     * Fails if a broker would wait for the snapshot.
     *
     * @param topic the name of its managed ledger
     */
    public CompletableFuture<TopicSnapshot> of(String topic) {
        return contents(topic)
                .thenCompose(contents -> stored.listing(topic).thenCompose(listing -> of(topic, listing, contents)));
    }

    private CompletableFuture<TopicSnapshot> of(String topic, Listing listing, List<Content> contents) {
        List<SnapshotDamage> damage =
                contents.stream().flatMap(content -> content.damage().stream()).toList();
        Optional<Snapshot> latest =
                source(topic, contents).map(content -> content.snapshots().get(topic));
        NavigableSet<Long> listed = listing.ledgers().stream().map(Ledger::id).collect(toCollection(TreeSet::new));
        List<Long> lost = latest.map(snapshot ->
                        MissingLedgers.ofSnapshot(snapshot.position(), snapshot.markerLedgers().stream(), listed))
                .orElse(List.of());
        boolean hasLostMarkers = latest.stream()
                .flatMap(snapshot -> snapshot.markerLedgers().stream())
                .anyMatch(lost::contains);
        return latest.map(snapshot -> checkSegments(topic, listing, snapshot))
                .orElse(completedFuture(Optional.empty()))
                .thenApply(segment -> new TopicSnapshot(
                        latest.filter(snapshot -> segment.isEmpty()).map(Snapshot::position),
                        listing.properties().containsKey(HAD_TRANSACTIONS),
                        listing.isTerminated(),
                        Stream.concat(damage.stream(), segment.stream()).toList(),
                        lost,
                        hasLostMarkers));
    }

    /** The system topic with the snapshot that a broker uses. */
    private static Optional<Content> source(String topic, List<Content> contents) {
        boolean isUnreadable = contents.stream()
                .flatMap(content -> content.damage().stream())
                .anyMatch(lost -> lost.part() == Part.MESSAGES);
        return contents.stream()
                .filter(content -> !isUnreadable && content.snapshots().containsKey(topic))
                .max(Comparator.comparing(
                        content -> content.snapshots().get(topic).position()));
    }

    /**
     * Fails only if the topic has a segmented snapshot and the system topic for segments is partitioned. Pulsar opens
     * the managed ledger of that system topic without a partition, so it never loads such a snapshot.
     */
    public CompletableFuture<Void> checkSegmentsTopic(String topic) {
        String segments = SnapshotTopics.namespaceOf(topic) + SnapshotTopics.SEGMENTS;
        return stored.metaStore()
                .asyncExists(segments)
                .thenCombine(
                        stored.metaStore().asyncExists(segments + "-partition-0"),
                        (whole, partition) -> partition && !whole)
                .thenCompose(partitioned -> partitioned ? contents(topic) : completedFuture(List.<Content>of()))
                .thenApply(contents ->
                        source(topic, contents).filter(Content::indexes).isPresent())
                .exceptionally(unavailable -> false)
                .thenCompose(unusable -> unusable
                        ? CompletableFuture.failedFuture(new LogUnavailable(
                                "Pulsar cannot load a segmented snapshot, because " + segments + " is partitioned",
                                new PartitionedSegments()))
                        : completedFuture(null));
    }

    /** Pulsar does without a segment whose aborts were trimmed from the topic. */
    private CompletableFuture<Optional<SnapshotDamage>> checkSegments(
            String topic, Listing listing, Snapshot snapshot) {
        String systemTopic = SnapshotTopics.namespaceOf(topic) + SnapshotTopics.SEGMENTS;
        List<LogGap> needed = snapshot.segments().stream()
                .filter(segment -> listing.ledgers().stream().anyMatch(ledger -> ledger.id() == segment.abortLedger()))
                .map(segment -> new LogGap(segment.entry(), segment.entry().next(), 1))
                .toList();
        return SnapshotTopics.damage(
                systemTopic,
                Part.SEGMENT,
                Stages.forEach(
                        needed,
                        SEGMENTS_AT_ONCE,
                        entry -> Stages.classified(
                                stored.entry(entry.first()).thenAccept(read -> {}),
                                FailureContext.reading(systemTopic, entry, entry))));
    }

    /** The system topics that a broker reads for this topic. */
    private CompletableFuture<List<Content>> contents(String topic) {
        if (WITHOUT_BUFFER.matcher(topic).matches()) {
            return completedFuture(List.of());
        }
        String namespace = SnapshotTopics.namespaceOf(topic);
        CompletableFuture<List<Content>> read = namespaces.computeIfAbsent(
                namespace, new SnapshotTopics(stored, stored.client(), format, partitioning)::decodeAll);
        return read.whenComplete((all, failure) -> {
                    if (failure != null) {
                        namespaces.remove(namespace, read);
                    }
                })
                .thenApply(all -> {
                    List<Content> indexes =
                            all.stream().filter(Content::indexes).toList();
                    boolean isIndexed = indexes.stream()
                            .anyMatch(content -> content.snapshots().containsKey(topic));
                    return format == SnapshotFormat.SEGMENTED && isIndexed ? indexes : all;
                });
    }
}
