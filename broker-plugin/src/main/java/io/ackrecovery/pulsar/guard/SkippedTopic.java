package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.pulsar.compat.InstalledServlet;
import io.ackrecovery.pulsar.topics.Namespaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.loadbalance.extensions.ExtensibleLoadManagerImpl;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.client.api.transaction.TransactionBufferClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator treats a topic whose bundle is being unloaded as deleted, and skips its end-transaction request. The
 * topic later aborts the transaction, although it was committed. This sends a request again if its owner has changed.
 */
public final class SkippedTopic {

    private static final int LOOKUPS_AT_ONCE = 16;

    private final PulsarService broker;
    private final TransactionMetadataStore coordinator;
    /** By transaction and topic: the owner before the requests were sent; none once the topic may have moved. */
    private final Map<TxnID, CompletableFuture<Map<String, NamespaceEphemeralData>>> ending = new ConcurrentHashMap<>();

    public SkippedTopic(PulsarService broker, TransactionMetadataStore coordinator) {
        this.broker = broker;
        this.coordinator = coordinator;
    }

    /** Must be called before the first end-transaction request is sent. */
    public void begin(TxnID transaction) {
        ending.put(transaction, coordinator.getTxnMeta(transaction).thenCompose(this::owners));
    }

    /**
     * Must be called when all requests have succeeded. Fails if a topic cannot be reached; the broker then retries all
     * of them after a second. As in Pulsar, a topic is left out if its namespace has left this Pulsar cluster.
     */
    public CompletableFuture<Void> confirm(TxnID id, boolean commit) {
        // Missing after a restart of the coordinator.
        CompletableFuture<Map<String, NamespaceEphemeralData>> earlier =
                ending.getOrDefault(id, CompletableFuture.completedFuture(Map.of()));
        return coordinator
                .getTxnMeta(id)
                .thenCompose(transaction -> earlier.thenCombine(owners(transaction), this::keepUnchanged)
                        .thenCompose(unchanged -> {
                            ending.replace(id, earlier, CompletableFuture.completedFuture(unchanged));
                            return sendAgain(transaction, commit, unchanged.keySet(), true);
                        }))
                .thenRun(() -> ending.remove(id));
    }

    /**
     * Like {@link #confirm}, for an end that {@link GivenUpEnd} repeats. Pulsar would have left the transaction
     * unfinished, so every topic that exists must answer: a namespace that has left can return. Needs no {@link #begin}.
     */
    public CompletableFuture<Void> confirmInAll(TxnID id, boolean commit) {
        return coordinator
                .getTxnMeta(id)
                .thenCompose(transaction -> sendAgain(transaction, commit, Set.of(), false))
                .thenRun(() -> ending.remove(id));
    }

    /**
     * A topic of the transaction that exists in a namespace that has left. An end cannot reach it, and could make Pulsar
     * delete it: see {@link Namespaces}. Fails if that is not known.
     */
    public CompletableFuture<Optional<String>> findAway(TxnMeta transaction) {
        return Stages.forEach(
                        topicsOf(transaction).stream()
                                .filter(TopicName::isValid)
                                .toList(),
                        LOOKUPS_AT_ONCE,
                        topic -> Namespaces.hasLeft(broker, topic)
                                .thenCompose(
                                        hasLeft -> hasLeft ? mayExist(topic) : CompletableFuture.completedFuture(false))
                                .thenApply(isAway -> Optional.of(topic).filter(any -> isAway)))
                .thenApply(found -> found.stream().flatMap(Optional::stream).findFirst());
    }

    private Map<String, NamespaceEphemeralData> keepUnchanged(
            Map<String, NamespaceEphemeralData> before, Map<String, NamespaceEphemeralData> now) {
        now.entrySet().removeIf(owner -> !isSameOwnership(before.get(owner.getKey()), owner.getValue()));
        return now;
    }

    /**
     * The ownership cache creates a new object whenever a bundle is acquired, so identity also shows that the same
     * broker has loaded it again. The extensible load manager creates one for each lookup, where this would double
     * every request.
     */
    @SuppressWarnings("ReferenceEquality")
    private boolean isSameOwnership(@Nullable NamespaceEphemeralData before, @Nullable NamespaceEphemeralData now) {
        return now != null
                && (ExtensibleLoadManagerImpl.isLoadManagerExtensionEnabled(broker)
                        ? now.equals(before)
                        : now == before);
    }

    private CompletableFuture<Void> sendAgain(
            TxnMeta transaction, boolean commit, Set<String> reached, boolean mayLeaveOut) {
        TransactionBufferClient client = broker.getTransactionBufferClient();
        long most = transaction.id().getMostSigBits();
        long least = transaction.id().getLeastSigBits();
        // A repetition must not abort other transactions, about which an operator may still have to decide.
        long lowWaterMark = KEEP_OTHERS;
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (String topic : transaction.producedPartitions()) {
            if (reached.contains(topic)) {
                continue;
            }
            requests.add(deliveredOrGone(
                    topic,
                    true,
                    mayLeaveOut,
                    commit
                            ? client.commitTxnOnTopic(topic, most, least, lowWaterMark)
                            : client.abortTxnOnTopic(topic, most, least, lowWaterMark)));
        }
        for (TransactionSubscription acked : transaction.ackedPartitions()) {
            String topic = acked.getTopic();
            if (reached.contains(topic)) {
                continue;
            }
            String name = acked.getSubscription();
            requests.add(deliveredOrGone(
                    topic,
                    false,
                    mayLeaveOut,
                    commit
                            ? client.commitTxnOnSubscription(topic, name, most, least, lowWaterMark)
                            : client.abortTxnOnSubscription(topic, name, most, least, lowWaterMark)));
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new));
    }

    /**
     * The result of a skipped request is null. An unload can take any time, so only the metadata store can show that
     * the topic is gone.
     *
     * @param mayLeaveOut whether a topic counts as gone while its namespace is not in this Pulsar cluster
     */
    private CompletableFuture<Void> deliveredOrGone(
            String topic, boolean needsMarker, boolean mayLeaveOut, CompletableFuture<TxnID> request) {
        CompletableFuture<Void> delivered = request.thenCompose(result -> result == null
                ? CompletableFuture.failedFuture(new ManagedLedgerException("topic " + topic + " is being moved"))
                : CompletableFuture.completedFuture(null));
        return delivered.exceptionallyCompose(failure -> mayExist(topic)
                .thenCombine(
                        needsMarker ? isTerminated(topic) : CompletableFuture.completedFuture(false),
                        (exists, terminated) -> exists && !terminated)
                .thenCompose(canEnd -> canEnd
                        ? Namespaces.hasLeft(broker, topic)
                                .exceptionally(unknown -> false)
                                .thenCompose(hasLeft -> hasLeft ? afterLeaving(topic, mayLeaveOut) : delivered)
                        : CompletableFuture.completedFuture(null)));
    }

    /**
     * The broker does not retry this failure. The namespace may never return, and each retry would write a marker to
     * the other topics.
     */
    private CompletableFuture<Void> afterLeaving(String topic, boolean mayLeaveOut) {
        return mayLeaveOut
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new NotAllowedException("The transaction cannot end while topic "
                        + topic + " " + Namespaces.HAS_LEFT + "; see pulsar-admin ack-recovery diagnose"
                        + InstalledServlet.noteIfMissing(broker)));
    }

    /** No repetition can store a marker in such a topic. */
    private CompletableFuture<Boolean> isTerminated(String topic) {
        return Stages.call(() -> broker.getDefaultManagedLedgerFactory() instanceof ManagedLedgerFactoryImpl factory
                        ? StoredMetadata.isTerminated(
                                factory.getMetaStore(), TopicName.get(topic).getPersistenceNamingEncoding())
                        : CompletableFuture.completedFuture(false))
                .exceptionally(unknown -> false);
    }

    private CompletableFuture<Boolean> mayExist(String topic) {
        return broker.getPulsarResources()
                .getTopicResources()
                .persistentTopicExists(TopicName.get(topic))
                .exceptionally(unknown -> true);
    }

    /** Runs twice for every transaction, where streams would cost more than the lookups. */
    private CompletableFuture<Map<String, NamespaceEphemeralData>> owners(TxnMeta transaction) {
        CompletableFuture<Map<String, NamespaceEphemeralData>> owners =
                CompletableFuture.completedFuture(new HashMap<>());
        for (String topic : topicsOf(transaction)) {
            owners = owners.thenCombine(owner(topic), (found, owner) -> {
                found.put(topic, owner);
                return found;
            });
        }
        return owners;
    }

    private static Set<String> topicsOf(TxnMeta transaction) {
        Set<String> topics = new HashSet<>(transaction.producedPartitions());
        for (TransactionSubscription acked : transaction.ackedPartitions()) {
            topics.add(acked.getTopic());
        }
        return topics;
    }

    private CompletableFuture<NamespaceEphemeralData> owner(String topic) {
        NamespaceService namespaces = broker.getNamespaceService();
        return CompletableFuture.completedFuture(topic)
                .thenCompose(name -> namespaces.getBundleAsync(TopicName.get(name)))
                .thenCompose(namespaces::getOwnerAsync)
                .handle((owner, failure) ->
                        failure != null || owner.isEmpty() || owner.get().isDisabled() ? null : owner.get());
    }
}
