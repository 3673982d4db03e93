package io.ackrecovery.differential;

import io.ackrecovery.differential.Answer.Pending;
import io.ackrecovery.differential.Answer.Skipped;
import io.ackrecovery.differential.Answer.Unavailable;
import io.ackrecovery.differential.Operation.Seeker;
import io.ackrecovery.differential.WireConsumer.Delivery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.stats.PositionInPendingAckStats.State;

/** Makes the requests for one partition, and translates between message numbers and positions. Blocking. */
final class Partition {

    static final String SUBSCRIPTION = "sub";

    private final Sequence sequence;
    private final String name;
    private final List<Messages> entries;
    private final List<Position> positions = new ArrayList<>();
    private Broker broker;
    /** Null while none is attached. */
    private WireConsumer consumer;

    Partition(Sequence sequence, String name, Messages messages) {
        this.sequence = sequence;
        this.name = name;
        this.entries = sequence.topic().entriesOf(messages);
    }

    String name() {
        return name;
    }

    Internals internals() {
        return new Internals(broker.service(), name);
    }

    void moveTo(Broker next) {
        broker = next;
    }

    void publish() throws Exception {
        attach();
        try (Producer<byte[]> producer = Wait.get(broker.client()
                .newProducer()
                .topic(name)
                .sendTimeout(0, TimeUnit.SECONDS)
                .batchingMaxMessages(Integer.MAX_VALUE)
                .batchingMaxPublishDelay(1, TimeUnit.HOURS)
                .createAsync())) {
            List<CompletableFuture<MessageId>> batches = new ArrayList<>();
            for (Messages entry : entries) {
                entry.stream().skip(1).forEach(message -> producer.sendAsync(new byte[1]));
                batches.add(producer.sendAsync(new byte[1]));
                producer.flushAsync();
            }
            for (CompletableFuture<MessageId> batch : batches) {
                MessageIdAdv id = (MessageIdAdv) Wait.get(batch);
                positions.add(PositionFactory.create(id.getLedgerId(), id.getEntryId()));
            }
        }
    }

    Answer acknowledge(Messages messages, Optional<TxnID> transaction) throws IOException {
        return attach().acknowledge(AckType.Individual, ids(messages), transaction);
    }

    Answer acknowledgeUpTo(int message, Optional<TxnID> transaction) throws IOException {
        Messages ofLastEntry =
                sequence.topic().upTo(message).within(sequence.topic().entryOf(message));
        return attach().acknowledge(AckType.Cumulative, ids(ofLastEntry), transaction);
    }

    /** @param deadLetter an entry to treat as a client with a dead-letter policy does, or none */
    Messages receive(Messages deadLetter) throws Exception {
        detach();
        attach().grantPermits();
        internals().awaitDispatched();
        Messages received = Messages.union(consumer.deliveries().stream().map(this::messages));
        if (received.intersects(deadLetter)) {
            consumer.awaitRedelivery(ids(deadLetter));
            try (Producer<byte[]> letters = broker.client()
                    .newProducer()
                    .topic(Broker.NAMESPACE + "/DLQ")
                    .create()) {
                Wait.get(letters.sendAsync(new byte[1]));
            }
            acknowledge(deadLetter, Optional.empty());
        }
        detach();
        return received;
    }

    void seek(int message, Seeker by) throws Exception {
        if (by == Seeker.ADMIN_AT_LOAD && !internals().isLoaded()) {
            broker.beforeReplay(
                    name, () -> broker.admin().topics().resetCursor(name, SUBSCRIPTION, messageId(message)));
            attach();
            return;
        }
        if (by != Seeker.CONSUMER) {
            loadedTopics().resetCursor(name, SUBSCRIPTION, messageId(message));
        } else {
            attach().seek(position(message));
        }
        // The broker has detached the consumer. Until the connection forgets it, a request to close it would fail.
        consumer.close();
        consumer = null;
    }

    Answer skip(int count) throws Exception {
        loadedTopics().skipMessages(name, SUBSCRIPTION, count);
        return new Skipped(Messages.union(entries.stream().filter(entry -> isMarkDeleted(entry.first()))));
    }

    void clearBacklog() throws Exception {
        loadedTopics().skipAllMessages(name, SUBSCRIPTION);
    }

    /** Pulsar's search for the position ends early if all later entries are acknowledged, so this asks again. */
    void expireUpTo(int message) throws Exception {
        Topics topics = loadedTopics();
        while (!isMarkDeleted(message)) {
            var before = internals().markDeletePosition();
            Wait.until("the expiry has begun", () -> beginExpiry(topics, message));
            Wait.until(
                    "messages have expired",
                    () -> internals().markDeletePosition().compareTo(before) > 0);
        }
    }

    private boolean beginExpiry(Topics topics, int message) throws PulsarAdminException {
        try {
            topics.expireMessages(name, SUBSCRIPTION, messageId(message), false);
            return true;
        } catch (PulsarAdminException.ConflictException stillRunning) {
            return false;
        }
    }

    long backlog() throws Exception {
        return loadedTopics()
                .getStats(name, true)
                .getSubscriptions()
                .get(SUBSCRIPTION)
                .getMsgBacklog();
    }

    Answer stats(Messages entry, Collection<TxnID> open) throws Exception {
        attach();
        Transactions admin = broker.admin().transactions();
        Position position = position(entry.first());
        try {
            for (TxnID transaction : open) {
                admin.getTransactionInPendingAckStats(transaction, name, SUBSCRIPTION);
            }
            admin.getPendingAckStats(name, SUBSCRIPTION, true);
            admin.getPendingAckInternalStats(name, SUBSCRIPTION, false);
            State state = admin.getPositionStatsInPendingAck(
                            name, SUBSCRIPTION, position.getLedgerId(), position.getEntryId(), null)
                    .state;
            return state == State.PendingAckNotReady
                    ? new Unavailable(state.name())
                    : new Pending(state == State.PendingAck);
        } catch (PulsarAdminException refused) {
            return new Unavailable("HTTP " + refused.getStatusCode());
        }
    }

    void unload() throws Exception {
        detach();
        if (internals().isLoaded()) {
            broker.admin().topics().unload(name);
            // A stock broker can hang if it loads the topic before that.
            Wait.until(
                    "the log is closed",
                    () -> !internals().isLoaded() && internals().log().isEmpty());
        }
    }

    /** Loads the topic. The broker accepts a consumer after the replay. */
    WireConsumer attach() throws IOException {
        if (consumer == null) {
            consumer = new WireConsumer(broker.service().getBrokerListenPort().orElseThrow());
            consumer.subscribe(name, SUBSCRIPTION, sequence.type());
        }
        return consumer;
    }

    void detach() throws IOException {
        if (consumer != null) {
            try (WireConsumer attached = consumer) {
                consumer = null;
                attached.detach();
            }
        }
    }

    private Topics loadedTopics() throws IOException {
        attach();
        return broker.admin().topics();
    }

    private boolean isMarkDeleted(int message) {
        return position(message).compareTo(internals().markDeletePosition()) <= 0;
    }

    private List<MessageIdData> ids(Messages messages) {
        return entries.stream()
                .filter(messages::intersects)
                .map(entry -> id(entry, messages))
                .toList();
    }

    private MessageIdData id(Messages entry, Messages acknowledged) {
        Position position = position(entry.first());
        MessageIdData id =
                new MessageIdData().setLedgerId(position.getLedgerId()).setEntryId(position.getEntryId());
        BitSet ackSet = new BitSet();
        entry.minus(acknowledged).stream().forEach(message -> ackSet.set(message - entry.first()));
        LongStream.of(ackSet.toLongArray()).forEach(id::addAckSet);
        return sequence.sendsBatchSize() && entry.size() > 1 ? id.setBatchSize(entry.size()) : id;
    }

    private Messages messages(Delivery delivery) {
        Messages entry = entries.get(positions.indexOf(delivery.position()));
        return delivery.ackSet().isEmpty()
                ? entry
                : entry.within(Messages.of(delivery.ackSet().stream()
                        .map(index -> entry.first() + index)
                        .toArray()));
    }

    private MessageId messageId(int message) {
        Position position = position(message);
        return new MessageIdImpl(position.getLedgerId(), position.getEntryId(), TopicName.getPartitionIndex(name));
    }

    private Position position(int message) {
        return positions.get(entries.indexOf(sequence.topic().entryOf(message)));
    }
}
