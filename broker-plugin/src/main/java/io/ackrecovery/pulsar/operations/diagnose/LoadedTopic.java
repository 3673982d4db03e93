package io.ackrecovery.pulsar.operations.diagnose;

import com.google.common.collect.Range;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.account.MessageOrigin;
import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.operations.advice.AccountViews;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Open;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Place;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.subscriptions.RefusedSubscriptions;
import io.ackrecovery.pulsar.subscriptions.SubscriptionName;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.pulsar.transactions.OpenTransactions;
import io.ackrecovery.pulsar.transactions.TxnIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.AbstractDispatcherSingleActiveConsumer;
import org.apache.pulsar.broker.service.Consumer;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.AbstractPersistentDispatcherMultipleConsumers;
import org.apache.pulsar.broker.service.persistent.PersistentReplicator;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.compaction.Compactor;
import org.jspecify.annotations.Nullable;

/** Reads the facts of a loaded topic from the fields behind Pulsar's statistics, because those take its locks. */
record LoadedTopic(PersistentTopic topic) {

    /** The limit of reported transactions per log. Later transactions appear when the earlier ones have ended. */
    private static final int HOLDS_PER_LOG = 5;

    /** The same for the Pulsar cluster. Transactions that cannot end soon become the oldest. */
    private static final int OPEN_PER_LOG = 100;

    /** The named subscription, or else all subscriptions that applications use. */
    List<PersistentSubscription> subscriptions(@Nullable String only) {
        return only != null
                ? Stream.ofNullable(topic.getSubscription(only)).toList()
                : topic.getSubscriptions().values().stream()
                        .filter(each -> !each.getName().equals(Compactor.COMPACTION_SUBSCRIPTION))
                        .sorted(Comparator.comparing(PersistentSubscription::getName))
                        .toList();
    }

    /** The largest backlog of these subscriptions. */
    long backlog(@Nullable String only) {
        return subscriptions(only).stream().mapToLong(this::backlogOf).max().orElse(0);
    }

    private long backlogOf(PersistentSubscription subscription) {
        return entries(subscription.getCursor().getMarkDeletedPosition(), topic.getLastPosition());
    }

    long entries(Position after, Position last) {
        return after.compareTo(last) >= 0
                ? 0
                : topic.getManagedLedger().getNumberOfEntries(Range.openClosed(after, last));
    }

    /** Only a transaction explains a limit for reads. A buffer that waits for its first snapshot keeps one without any. */
    private Position lastDeliverable() {
        Position last = topic.getLastPosition();
        return StockInternals.showsOpenTransactions()
                        && OpenTransactions.in(topic, 1).isEmpty()
                ? last
                : Collections.min(List.of(topic.getMaxReadPosition(), last));
    }

    static Position before(Position position) {
        return PositionFactory.create(position.getLedgerId(), position.getEntryId() - 1);
    }

    boolean isRecovered() {
        return !(topic.getTransactionBuffer() instanceof TopicTransactionBuffer buffer && buffer.checkIfInitializing());
    }

    /** A subscription without a log admits consumers at once, and creates the log at its first transaction. */
    static boolean servesConsumers(PulsarService broker, SubscriptionNames.Name name) {
        return name.subscription() != null
                && broker.getBrokerService().getTopicReference(name.topic()).orElse(null)
                        instanceof PersistentTopic topic
                && !topic.isClosingOrDeleting()
                && new LoadedTopic(topic)
                        .subscriptions(name.subscription()).stream().anyMatch(LoadedTopic::isRecovered);
    }

    private static boolean isRecovered(PersistentSubscription subscription) {
        CompletableFuture<?> recovered = subscription.getPendingAckHandle().pendingAckHandleFuture();
        return recovered.isDone() && !recovered.isCompletedExceptionally();
    }

    List<CompletableFuture<Hold>> heldMessages(EntryReads reads) {
        Set<TxnID> inDoubt =
                topic.getTransactionBuffer() instanceof SupervisedTransactionBuffer ours ? ours.inDoubt() : Set.of();
        List<CompletableFuture<Hold>> holds = new ArrayList<>();
        OpenTransactions.in(topic, HOLDS_PER_LOG).forEach((id, first) -> {
            long entries = entries(before(first), topic.getLastPosition());
            holds.add(reads.origin(topic.getManagedLedger(), first)
                    .thenApply(origin -> new Hold(
                            TxnIds.fromPulsar(id),
                            topic.getName(),
                            null,
                            first.toString(),
                            entries,
                            origin.map(found -> found.sentAt().toEpochMilli()).orElse(null),
                            inDoubt.contains(id),
                            topic.getManagedLedger().isTerminated(),
                            origin.map(found -> firstMessage(first, found)).orElse(null))));
        });
        return holds;
    }

    private FirstMessage firstMessage(Position position, MessageOrigin origin) {
        long now = topic.getBrokerService().getPulsar().getClock().millis();
        return AccountViews.firstMessage(topic.getName(), position.toString(), origin, now);
    }

    /** The oldest open transactions of the topic and of each subscription. */
    Stream<Open> openTransactions() {
        return Stream.concat(
                OpenTransactions.in(topic, OPEN_PER_LOG).keySet().stream()
                        .map(id -> new Open(TxnIds.fromPulsar(id), new Place(topic.getName(), null))),
                topic.getSubscriptions().values().stream()
                        .flatMap(each -> heldAcknowledgements(each, OPEN_PER_LOG).stream())
                        .map(hold -> new Open(hold.transaction(), new Place(hold.topic(), hold.subscription()))));
    }

    List<Hold> heldAcknowledgements(PersistentSubscription subscription) {
        return heldAcknowledgements(subscription, HOLDS_PER_LOG);
    }

    private List<Hold> heldAcknowledgements(PersistentSubscription subscription, int max) {
        List<Hold> holds = new ArrayList<>();
        if (subscription.getPendingAckHandle() instanceof PendingAckHandleImpl handle
                && handle.checkIfReady()
                && StockInternals.showsOpenTransactions()) {
            Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
            if (cumulative != null) {
                Position last = PositionFactory.create(
                        cumulative.getValue().getLedgerId(),
                        cumulative.getValue().getEntryId());
                holds.add(hold(
                        cumulative.getKey(),
                        subscription,
                        last.toString(),
                        entries(subscription.getCursor().getMarkDeletedPosition(), last)));
            }
            OpenTransactions.oldest(StockInternals.individualAcks(handle), max)
                    .forEach((id, acknowledged) -> holds.add(hold(id, subscription, null, acknowledged.size())));
        }
        return holds;
    }

    private Hold hold(TxnID id, PersistentSubscription subscription, @Nullable String position, long entries) {
        return new Hold(
                TxnIds.fromPulsar(id), topic.getName(), subscription.getName(), position, entries, null, false, false);
    }

    /** @param omitted receives a clause if it stays unknown whether the subscription can read on */
    CompletableFuture<TopicFacts.Subscription> delivery(
            PersistentSubscription subscription, TopicGaps gaps, EntryReads reads, List<String> omitted) {
        Position read = before(subscription.getCursor().getReadPosition());
        TopicFacts.Consumers consumers = consumers(subscription);
        long backlog = backlogOf(subscription);
        long unread = entries(read, lastDeliverable());
        String progress = read + " "
                + subscription.getConsumers().stream()
                        .mapToLong(Consumer::getMsgOutCounter)
                        .sum();
        TopicCursor cursor = cursor(subscription);
        boolean isRecovered = isRecovered(subscription);
        return (isRecovered
                        ? look(cursor, gaps, reads, omitted)
                        : CompletableFuture.completedFuture(TopicCursor.Look.CLEAR))
                .thenApply(look -> new TopicFacts.Subscription(
                        subscription.getName(),
                        isRecovered,
                        consumers,
                        backlog,
                        unread,
                        progress,
                        look.unreadable(),
                        look.equals(TopicCursor.Look.UNTRIED),
                        RefusedSubscriptions.ownerOfLog(subscription)
                                .map(SubscriptionName::toString)
                                .orElse(null)));
    }

    CompletableFuture<List<StorageFacts.StuckCursor>> stuckReplicators(
            TopicGaps gaps, EntryReads reads, List<String> omitted) {
        List<CompletableFuture<Optional<StorageFacts.StuckCursor>>> looks = replicators()
                .map(each -> look(each, gaps, reads, omitted).thenApply(each::stuck))
                .toList();
        return Stages.forEach(looks, looks.size(), each -> each)
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    /** A slow read counts as a failure only while a consumer waits for that entry, and gets nothing either. */
    private CompletableFuture<TopicCursor.Look> look(
            TopicCursor cursor, TopicGaps gaps, EntryReads reads, List<String> omitted) {
        if (!isRecovered() || !cursor.hasBacklog()) {
            return CompletableFuture.completedFuture(TopicCursor.Look.CLEAR);
        }
        return cursor.look(gaps, reads).thenApply(look -> {
            TopicFacts.Unreadable entry = look.unreadable();
            if (look.equals(TopicCursor.Look.UNTRIED)) {
                omitted.add(ConsumerFindings.UNTRIED);
            } else if (entry != null && look.isSlow() && (entry.ahead() || !cursor.isAwaited())) {
                omitted.add("whether " + cursor.name() + " can read entry " + entry.ledger() + ":" + entry.entry()
                        + ": " + look.doubt());
                return TopicCursor.Look.CLEAR;
            }
            return look;
        });
    }

    /** The beginning of the last gap that would stop a subscription that is created now, at the earliest position. */
    CompletableFuture<Optional<Position>> obstacleToNewSubscription(TopicGaps gaps, EntryReads reads) {
        ManagedLedger log = topic.getManagedLedger();
        boolean passesGone = topic.getTransactionBuffer() instanceof GivenUpEntries && !topic.isReplicated();
        List<CompletableFuture<Optional<Position>>> probes = gaps
                .from(
                        PositionFactory.EARLIEST,
                        gone -> passesGone,
                        entry -> log.getLedgersInfo().containsKey(entry.getLedgerId()))
                .stream()
                .map(entry -> reads.probe(log, entry)
                        .thenApply(outcome -> Optional.of(entry)
                                .filter(any -> outcome instanceof EntryReads.Failure failure
                                        && !failure.isSlow()
                                        && !failure.isSkippedBy(log)
                                        && log.getLedgersInfo().containsKey(entry.getLedgerId()))))
                .toList();
        return Stages.forEach(probes, probes.size(), each -> each)
                .thenApply(all -> all.stream().flatMap(Optional::stream).max(Comparator.naturalOrder()));
    }

    /** The ledger from which its subscriptions need the topic. */
    long firstNeededLedger() {
        return subscriptions(null).stream()
                .mapToLong(each -> each.getCursor().getMarkDeletedPosition().getLedgerId())
                .min()
                .orElse(0);
    }

    /** Those of the recovered subscriptions, and of the replicators. */
    Stream<TopicCursor> cursors() {
        return Stream.concat(
                subscriptions(null).stream().filter(LoadedTopic::isRecovered).map(this::cursor), replicators());
    }

    private Stream<TopicCursor> replicators() {
        return topic.getReplicators().values().stream()
                .filter(PersistentReplicator.class::isInstance)
                .map(each -> ((PersistentReplicator) each).getCursor())
                .map(cursor -> {
                    Position next = cursor.getReadPosition();
                    return new TopicCursor(
                            topic, cursor.getName(), Role.REPLICATOR, cursor, next, next, canDeliver(next));
                });
    }

    private TopicCursor cursor(PersistentSubscription subscription) {
        ManagedCursor cursor = subscription.getCursor();
        Role durable = subscription.isReplicated() ? Role.REPLICATED_SUBSCRIPTION : Role.SUBSCRIPTION;
        List<Consumer> connected = List.copyOf(subscription.getConsumers());
        Position read = cursor.getReadPosition();
        // Pulsar rewinds the cursor for its first consumer.
        Position start = connected.isEmpty() ? after(cursor.getMarkDeletedPosition()) : read;
        PersistentSubscription compactor = topic.getSubscription(Compactor.COMPACTION_SUBSCRIPTION);
        if (compactor != null && connected.stream().anyMatch(Consumer::readCompacted)) {
            start = Collections.max(List.of(start, after(compactor.getCursor().getMarkDeletedPosition())));
        }
        return new TopicCursor(
                topic,
                subscription.getName(),
                cursor.isDurable() ? durable : Role.READER,
                cursor,
                read,
                start,
                canDeliver(start) && consumers(subscription).ready() > 0);
    }

    private static Position after(Position position) {
        return PositionFactory.create(position.getLedgerId(), position.getEntryId() + 1);
    }

    private boolean canDeliver(Position next) {
        return entries(before(next), lastDeliverable()) > 0;
    }

    @SuppressWarnings("deprecation") // The successor of getLastConsumedTimestamp returns formatted text.
    private static TopicFacts.Consumers consumers(PersistentSubscription subscription) {
        Dispatcher dispatcher = StockInternals.dispatcher(subscription);
        List<Consumer> connected = List.copyOf(subscription.getConsumers());
        List<Consumer> active = dispatcher instanceof AbstractDispatcherSingleActiveConsumer single
                ? Stream.ofNullable(single.getActiveConsumer()).toList()
                : connected;
        return new TopicFacts.Consumers(
                connected.size(),
                (int) active.stream()
                        .filter(each -> each.getAvailablePermits() > 0 && !each.isBlocked())
                        .count(),
                (int) active.stream().filter(Consumer::isBlocked).count(),
                dispatcher instanceof AbstractPersistentDispatcherMultipleConsumers shared
                        && shared.isBlockedDispatcherOnUnackedMsgs(),
                active.stream().mapToLong(Consumer::getUnackedMessages).sum(),
                // The statistics of a Key_Shared consumer take a lock of its dispatcher.
                active.stream()
                        .filter(each -> each.subType() != SubType.Key_Shared)
                        .mapToLong(each -> each.getStats().getLastConsumedTimestamp())
                        .max()
                        .orElse(0));
    }
}
