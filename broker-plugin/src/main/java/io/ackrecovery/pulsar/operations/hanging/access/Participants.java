package io.ackrecovery.pulsar.operations.hanging.access;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.topics.Namespaces;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.transaction.TransactionBufferClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.jspecify.annotations.Nullable;

/** The topics and subscriptions that a coordinator lists for a transaction, on whichever broker they are. */
public record Participants(PulsarService broker, PulsarCalls calls, UnloadedLogs unloaded) {

    static final String TERMINATED =
            "is terminated, so it cannot end the transaction or deliver its messages and later ones";

    /** The participants of one transaction that are asked. Each takes up to two requests to the admin API. */
    public static final int MAX_ASKED = 64;

    private static final String NOT_ASKED = "was not asked";
    private static final String NOT_LOADED = "is not loaded";
    private static final String READY = "Ready";

    /** Says why each participant may keep the transaction from ending. Loads no topic, and assigns no bundle. */
    public CompletableFuture<List<Participant>> of(TxnMeta transaction) {
        return of(transaction, MAX_ASKED);
    }

    /** Of the participants that it does not ask, finds out only what the metadata store shows. */
    public CompletableFuture<List<Participant>> of(TxnMeta transaction, int maxAsked) {
        return of(transaction.id(), transaction.producedPartitions(), transaction.ackedPartitions(), maxAsked);
    }

    public CompletableFuture<List<Participant>> of(
            TxnID transaction, List<String> topics, List<TransactionSubscription> subscriptions, int maxAsked) {
        List<Participant> all = Stream.concat(
                        topics.stream().map(topic -> new Participant(fullName(topic), null, NOT_ASKED, false)),
                        subscriptions.stream()
                                .map(acked -> new Participant(
                                        fullName(acked.getTopic()), acked.getSubscription(), NOT_ASKED, false)))
                .distinct()
                .toList();
        return Stages.forEach(
                IntStream.range(0, all.size()).boxed().toList(),
                PulsarCalls.AT_ONCE,
                index -> describe(transaction, all.get(index), index < maxAsked));
    }

    /** A coordinator keeps the spelling of the client, and accepts any text. */
    private static String fullName(String topic) {
        return TopicName.isValid(topic) ? TopicName.get(topic).toString() : topic;
    }

    /** Asks every storage class, because the policies that chose one may be deleted too. */
    public CompletableFuture<Boolean> exists(String topic) {
        if (!TopicName.isValid(topic)) {
            return CompletableFuture.completedFuture(false);
        }
        return calls.make(() -> Stages.forEach(
                        List.copyOf(broker.getManagedLedgerStorage().getStorageClasses()),
                        1,
                        storage -> storage.getManagedLedgerFactory()
                                .asyncExists(TopicName.get(topic).getPersistenceNamingEncoding())))
                .thenApply(answers -> answers.contains(true));
    }

    /** Adds the participant durably to a transaction that is open in a coordinator of this broker. */
    public CompletableFuture<Void> register(TxnID transaction, Participant participant) {
        TransactionMetadataStoreService coordinators = broker.getTransactionMetadataStoreService();
        String topic = participant.topic();
        String subscription = participant.subscription();
        return calls.make(() -> subscription == null
                ? coordinators.addProducedPartitionToTxn(transaction, List.of(topic))
                : coordinators.addAckedPartitionToTxn(
                        transaction,
                        List.of(TransactionSubscription.builder()
                                .topic(topic)
                                .subscription(subscription)
                                .build())));
    }

    private CompletableFuture<Participant> describe(TxnID transaction, Participant listed, boolean ask) {
        String topic = listed.topic();
        String subscription = listed.subscription();
        return exists(topic).thenCompose(exists -> {
            if (!exists) {
                return CompletableFuture.completedFuture(new Participant(
                        topic,
                        subscription,
                        topic.startsWith("persistent://") ? "was deleted" : "is not persistent",
                        true));
            }
            return (subscription == null ? unloaded.isTerminated(topic) : CompletableFuture.completedFuture(false))
                    .thenCompose(isTerminated -> isTerminated
                            ? CompletableFuture.completedFuture(new Participant(topic, null, TERMINATED, false, true))
                            : askIfServed(transaction, listed, ask));
        });
    }

    /** A query would make a broker acquire a namespace that has left: see {@link Namespaces}. */
    private CompletableFuture<Participant> askIfServed(TxnID transaction, Participant listed, boolean ask) {
        String topic = listed.topic();
        return calls.make(() -> Namespaces.hasLeft(broker, topic))
                .thenCompose(hasLeft -> {
                    if (hasLeft) {
                        return CompletableFuture.completedFuture(new Participant(
                                topic, listed.subscription(), Namespaces.HAS_LEFT, false, false, false, true));
                    }
                    return ask
                            ? ask(transaction, topic, listed.subscription())
                            : CompletableFuture.completedFuture(listed);
                })
                .exceptionally(unknown -> listed);
    }

    /** A query would give an owner to a bundle that has none. */
    private CompletableFuture<Participant> ask(TxnID transaction, String topic, @Nullable String subscription) {
        Function<String, Participant> inState = state -> new Participant(topic, subscription, state, false);
        return calls.make(() -> Namespaces.ownerOf(broker, TopicName.get(topic)))
                .thenCompose(owner -> owner.isPresent()
                        ? calls.make(() -> query(transaction, topic, subscription, inState))
                        : CompletableFuture.completedFuture(inState.apply(NOT_LOADED)))
                .exceptionally(failure -> inState.apply(
                        Causes.unwrap(failure) instanceof NotFoundException
                                ? NOT_LOADED
                                : "does not answer: " + Causes.text(failure)));
    }

    private CompletableFuture<Participant> query(
            TxnID transaction, String topic, @Nullable String subscription, Function<String, Participant> inState)
            throws PulsarServerException {
        Transactions admin = broker.getAdminClient().transactions();
        if (subscription != null) {
            return admin.getPendingAckStatsAsync(topic, subscription)
                    .thenApply(stats -> inState.apply(
                            READY.equals(stats.state)
                                    ? "has recovered, and may hold back acknowledged messages"
                                    : "has the state " + stats.state));
        }
        return admin.getTransactionBufferStatsAsync(topic)
                .thenCombine(admin.getTransactionInBufferStatsAsync(transaction, topic), (buffer, open) -> {
                    if (!READY.equals(buffer.state)) {
                        return inState.apply("has the state " + buffer.state);
                    }
                    return open.startPosition == null
                            ? inState.apply("holds back nothing")
                            : inState.apply("holds back all messages from " + open.startPosition)
                                    .holding();
                });
    }

    /** Sends the coordinator's request, which loads the topic. */
    public CompletableFuture<Void> end(TxnID transaction, Participant participant, Decision decision) {
        return requireServed(participant.topic()).thenCompose(served -> send(transaction, participant, decision));
    }

    /** Fails if a load could make Pulsar delete the topic: see {@link Namespaces}. */
    public CompletableFuture<Void> requireServed(String topic) {
        return calls.make(() -> Namespaces.hasLeft(broker, topic)).thenAccept(hasLeft -> {
            if (hasLeft) {
                throw new IllegalStateException("the topic " + Namespaces.HAS_LEFT
                        + "; first add this Pulsar cluster with pulsar-admin namespaces set-clusters");
            }
        });
    }

    private CompletableFuture<Void> send(TxnID transaction, Participant participant, Decision decision) {
        TransactionBufferClient client = broker.getTransactionBufferClient();
        String topic = participant.topic();
        String subscription = participant.subscription();
        long most = transaction.getMostSigBits();
        long least = transaction.getLeastSigBits();
        return calls.make(() -> switch (decision) {
                    case COMMIT ->
                        subscription == null
                                ? client.commitTxnOnTopic(topic, most, least, KEEP_OTHERS)
                                : client.commitTxnOnSubscription(topic, subscription, most, least, KEEP_OTHERS);
                    case ABORT ->
                        subscription == null
                                ? client.abortTxnOnTopic(topic, most, least, KEEP_OTHERS)
                                : client.abortTxnOnSubscription(topic, subscription, most, least, KEEP_OTHERS);
                })
                .thenAccept(answered -> {
                    if (answered == null) {
                        throw new IllegalStateException("no broker serves the topic");
                    }
                });
    }
}
