package io.ackrecovery.lines;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.MetadataReads;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Loads a topic with the messages 0 and 1, of which an open transaction has acknowledged the first. Holds the topic's
 * managed ledger and the early open of the pending-ack log separately. Blocking.
 */
final class HeldLoad implements AutoCloseable {

    /** Where the early open waits. */
    enum Step {
        /** For the namesakes. */
        LOOKUP,
        /** For the check of the last ledger. */
        CHECK,
        /** For Pulsar, which has read the list and now recovers the last ledger. */
        RECOVERY,
        /** For Pulsar, which has created a ledger and now reads the cursor. */
        OPENING,
        /** For the subscription. */
        OPEN;

        boolean hasFenced() {
            return this == OPENING || this == OPEN;
        }
    }

    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final String ROOT = "/managed-ledgers/";

    /** More than an open takes. */
    private static final int ROUND_TRIPS = 60;

    private static final class Hold {
        final CompletableFuture<Void> gate = new CompletableFuture<>();
        final Predicate<String> paths;
        volatile boolean isReached;

        Hold(Predicate<String> paths) {
            this.paths = paths;
        }

        CompletableFuture<Void> of(String path) {
            if (gate.isDone() || !paths.test(path)) {
                return null;
            }
            isReached = true;
            return gate;
        }
    }

    private final RunningBroker broker;
    private final String namesakeTopic;
    private final String topic;
    private final Transaction transaction;
    private final long lastLedger;
    private final long earlierOpens;
    private final MetadataReads reads;
    private final AtomicInteger listings = new AtomicInteger();
    private volatile Hold ofTopic = new Hold(path -> false);
    private volatile Hold ofLog = new Hold(path -> false);
    private CompletableFuture<Optional<Topic>> loading;

    private HeldLoad(RunningBroker broker, String namespace) throws Exception {
        this.broker = broker;
        namesakeTopic = "persistent://" + namespace + "/held" + NUMBERS.incrementAndGet();
        topic = namesakeTopic + "-load";
        transaction = broker.client().begin(Duration.ofMinutes(10));
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
        lastLedger = Collections.max(broker.ledgersOfLog(topic));
        broker.unload(topic);
        earlierOpens = broker.tap().createdForEntries(log());
        reads = MetadataReads.of(broker.broker());
        reads.gate(path -> {
            if (path.equals(ROOT + log())) {
                listings.incrementAndGet();
            }
            return Optional.ofNullable(ofTopic.of(path)).orElseGet(() -> ofLog.of(path));
        });
    }

    static HeldLoad prepare(RunningBroker broker, String namespace) throws Exception {
        return new HeldLoad(broker, namespace);
    }

    String topic() {
        return topic;
    }

    String log() {
        return SubscriptionLogs.name(topic);
    }

    String namesakeTopic() {
        return namesakeTopic;
    }

    String namesakeSubscription() {
        return "load-" + SUBSCRIPTION;
    }

    String cursorPath() {
        return pathOf(topic) + "/" + SUBSCRIPTION;
    }

    Transaction transaction() {
        return transaction;
    }

    long lastLedger() {
        return lastLedger;
    }

    /** How often the broker has opened the log since it was written. */
    long opens() {
        return broker.tap().createdForEntries(log()) - earlierOpens;
    }

    /** How often the broker has asked for the log's list of ledgers. An open asks up to three times. */
    int listings() {
        return listings.get();
    }

    /** Of the log's node and its cursor's, read by a broker that does not hold them. */
    List<Long> versions(RunningBroker reader) {
        return Stream.of(ROOT + log(), ROOT + log() + "/" + MLPendingAckStore.getTransactionPendingAckStoreCursorName())
                .map(path -> reader.broker().getLocalMetadataStore().get(path).join())
                .map(node -> node.orElseThrow().getStat().getVersion())
                .toList();
    }

    private static String pathOf(String topic) {
        return ROOT + TopicName.get(topic).getPersistenceNamingEncoding();
    }

    /** Returns when the topic waits for its cursor, and the log has reached the step. */
    HeldLoad begin(Step step) {
        int earlier = listings();
        ofLog = new Hold(
                switch (step) {
                    case LOOKUP -> (pathOf(namesakeTopic) + "/" + namesakeSubscription())::equals;
                    case CHECK -> nth(2, ROOT + log());
                    case RECOVERY -> path -> path.equals("ledger " + lastLedger) && listings() >= earlier + 3;
                    case OPENING -> path -> path.startsWith(ROOT + log() + "/");
                    case OPEN -> path -> false;
                });
        if (step == Step.RECOVERY) {
            CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
            broker.tap().gate(ledger -> open, ledger -> Objects.requireNonNullElse(ofLog.of("ledger " + ledger), open));
        }
        beginTopic();
        Pause.until(() -> step == Step.OPEN ? isOpen() : ofLog.isReached && (opens() > 0) == step.hasFenced());
        return this;
    }

    /** Holds the log after all checks, at Pulsar's first read. */
    HeldLoad beginBeforeFence() {
        ofLog = new Hold(nth(3, ROOT + log()));
        beginTopic();
        Pause.until(() -> ofLog.isReached);
        return this;
    }

    /** Returns when the log is open, and the topic has not listed its cursors yet. */
    HeldLoad beginBeforeCursors() {
        // The first read is that of the properties, before the load is announced.
        beginTopic(nth(2, pathOf(topic)));
        Pause.until(this::isOpen);
        return this;
    }

    HeldLoad beginTopic() {
        return beginTopic(cursorPath()::equals);
    }

    private HeldLoad beginTopic(Predicate<String> held) {
        ofTopic = new Hold(held);
        loading = broker.broker().getBrokerService().getTopicIfExists(topic);
        Pause.until(() -> ofTopic.isReached);
        return this;
    }

    private static Predicate<String> nth(int number, String path) {
        AtomicInteger reads = new AtomicInteger();
        return each -> each.equals(path) && reads.incrementAndGet() == number;
    }

    PersistentTopic finishTopic() throws Exception {
        ofTopic.gate.complete(null);
        return (PersistentTopic) loading.get().orElseThrow();
    }

    void failTopic(Exception cause) {
        ofTopic.gate.completeExceptionally(cause);
        Pause.until(() -> loading.isCompletedExceptionally()
                && !broker.broker().getBrokerService().getTopics().containsKey(topic));
    }

    void releaseLog() {
        ofLog.gate.complete(null);
    }

    void failLog(Exception cause) {
        ofLog.gate.completeExceptionally(cause);
    }

    /**
     * Lets the topic load, and closes the subscription's handle while the log still waits. Returns after the close.
     *
     * @param isBusy whether the handle's executor runs nothing meanwhile. The broker must have only one
     */
    void closeDuringStep(boolean isBusy, Function<PersistentTopic, CompletableFuture<Void>> close) throws Exception {
        CompletableFuture<Void> free = new CompletableFuture<>();
        try {
            if (isBusy) {
                broker.broker().getTransactionExecutorProvider().getExecutor().execute(free::join);
            }
            PersistentTopic loaded = finishTopic();
            PendingAckHandleImpl handle =
                    (PendingAckHandleImpl) loaded.getSubscription(SUBSCRIPTION).getPendingAckHandle();
            settle();
            CompletableFuture<Void> closed = close.apply(loaded);
            Pause.until(() -> handle.checkIfClose() || closed.isDone());
            settle();
            releaseLog();
            free.complete(null);
            closed.get();
        } finally {
            free.complete(null);
        }
    }

    /** Gives an open that is not held the round trips to finish. */
    HeldLoad settle() throws Exception {
        for (int i = 0; i < ROUND_TRIPS; i++) {
            isStored();
        }
        return this;
    }

    boolean isStored() throws Exception {
        return broker.broker()
                .getDefaultManagedLedgerFactory()
                .getManagedLedgerPropertiesAsync("none")
                .thenCompose(none -> broker.broker().getLocalMetadataStore().exists(ROOT + log()))
                .get();
    }

    private boolean isOpen() {
        return broker.broker()
                        .getDefaultManagedLedgerFactory()
                        .getManagedLedgers()
                        .get(log())
                != null;
    }

    void awaitClosed() throws Exception {
        settle();
        Pause.until(() -> !isOpen());
    }

    /** The acknowledgement was replayed, and the log accepts the commit. */
    void assertServed() throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
        TransactionClient.commit(transaction);
    }

    @Override
    public void close() throws ReflectiveOperationException {
        ofTopic.gate.complete(null);
        releaseLog();
        reads.close();
    }
}
