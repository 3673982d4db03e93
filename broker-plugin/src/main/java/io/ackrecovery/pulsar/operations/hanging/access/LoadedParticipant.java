package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.store.internal.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/**
 * A loaded topic or subscription, in which transactions can be open. A method reads only memory and takes no lock,
 * unless it says so.
 */
public sealed interface LoadedParticipant permits LoadedBuffer, LoadedSubscription {

    /** The topic and its subscriptions. Empty for scalable topics, whose transactions have other coordinators. */
    static List<LoadedParticipant> of(Topic loaded) {
        List<LoadedParticipant> holders = new ArrayList<>();
        if (loaded instanceof PersistentTopic topic && topic.getName().startsWith("persistent://")) {
            if (topic.getTransactionBuffer() instanceof TopicTransactionBuffer buffer) {
                holders.add(new LoadedBuffer(topic, buffer));
            }
            for (PersistentSubscription subscription : topic.getSubscriptions().values()) {
                if (subscription.getPendingAckHandle() instanceof PendingAckHandleImpl handle) {
                    holders.add(new LoadedSubscription(topic, subscription, handle));
                }
            }
        }
        return holders;
    }

    /** Where each transaction is open in this broker. Omits what is being recovered or closed. */
    static Map<TxnID, List<LoadedParticipant>> byTransaction(PulsarService broker) {
        Map<TxnID, List<LoadedParticipant>> open = new HashMap<>();
        broker.getBrokerService().forEachTopic(topic -> {
            for (LoadedParticipant holder : of(topic)) {
                if (holder.isReady()) {
                    holder.open()
                            .forEach(id -> open.computeIfAbsent(id, first -> new ArrayList<>(1))
                                    .add(holder));
                }
            }
        });
        return open;
    }

    /** The loaded topics and subscriptions that cannot show their transactions yet. */
    static List<LoadedParticipant> notRecovered(PulsarService broker) {
        List<LoadedParticipant> found = new ArrayList<>();
        broker.getBrokerService().forEachTopic(topic -> {
            for (LoadedParticipant holder : of(topic)) {
                CompletableFuture<?> recovered = holder.recovered();
                if (!recovered.isDone() || recovered.isCompletedExceptionally()) {
                    found.add(holder);
                }
            }
        });
        return found;
    }

    PersistentTopic topic();

    Participant describe(String state);

    default String name() {
        String subscription = describe("").subscription();
        return (subscription == null ? "" : "subscription " + subscription + " of ") + topic().getName();
    }

    /** What Pulsar synchronizes on. Only {@link ParticipantLocks} may take it. */
    Object lock();

    /** Completes when the participant is recovered, or has nothing to recover. */
    CompletableFuture<?> recovered();

    /** Whether the participant is recovered and has an open log. */
    boolean isReady();

    /** The open transactions, in the order in which Pulsar compares them with the low-water marks. */
    List<TxnID> open();

    boolean isOpen(TxnID transaction);

    /** Call this after the search, so that the records of an open transaction lie after these markers. Locks. */
    default Trace trace(TxnID transaction, Set<Decision> markers) {
        return new Trace(isOpen(transaction), markers);
    }

    Set<Fact> facts(Trace trace);

    /** What the transaction holds back here, for people. */
    String heldBack(TxnID transaction);

    /**
     * What is known about the other open transactions.
     *
     * @param kept those that the plug-in's buffers and stores keep open
     * @param mayEnd whether some may end at the same time
     */
    record Others(Set<TxnID> kept, boolean mayEnd) {}

    /** Why ending the transaction now would also affect another one, with the remedy. */
    Optional<String> obstacle(TxnID transaction, Others others);

    /** Writes the end to the log, as the request of a coordinator does. Locks. */
    CompletableFuture<Void> end(TxnID transaction, TxnAction action);

    CompletableFuture<ManagedLedger> log();

    static String wouldAbort(TxnID other) {
        return "Pulsar would also abort transaction " + other
                + "; unload the topic first, which resets its low-water marks";
    }
}
