package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.admin.recoveries.TopicLoss;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.SkipAdvice;
import io.ackrecovery.pulsar.operations.history.GapTimeSearches;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.pulsar.topics.LostEntries;
import io.ackrecovery.pulsar.topics.SkipEffect;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreview;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.jspecify.annotations.Nullable;

/** Finds what a skip would give up in topics whose recoveries have not stopped: the entries at which a diagnosis sees cursors stop. */
record TopicSkips(PulsarService broker, GapTimeSearches times) {

    private static final int MAX_ENTRIES = 4;

    /** Null if no skip applies to this ledger. A writer can still add to the last one. */
    static CursorAdvice.@Nullable Skip of(PersistentTopic topic, long ledger) {
        ManagedLedger log = topic.getManagedLedger();
        Long next = log.getLedgersInfo().higherKey(ledger);
        if (!(topic.getTransactionBuffer() instanceof GivenUpEntries) || (next == null && !log.isTerminated())) {
            return null;
        }
        Position last =
                next == null ? log.getLastConfirmedEntry() : log.getPreviousPosition(PositionFactory.create(next, 0));
        // The next load replays from the oldest open transaction, and would doubt those that have ended in the gap.
        return topic.getMaxReadPosition().compareTo(last) < 0
                ? CursorAdvice.Skip.AFTER_TRANSACTIONS
                : CursorAdvice.Skip.POSSIBLE;
    }

    CompletableFuture<List<TopicLoss>> in(List<TopicFacts> partitions) {
        return Stages.forEach(partitions, LocalFacts.MAX_CHECKED, this::in)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** The first loss that can be skipped, or else why the first one cannot. */
    private CompletableFuture<Optional<TopicLoss>> in(TopicFacts partition) {
        if (partition.state() != TopicFacts.State.LOADED
                || partition.fenced()
                || !(broker.getBrokerService()
                                .getTopicReference(partition.topic())
                                .orElse(null)
                        instanceof PersistentTopic topic)) {
            return completedFuture(Optional.empty());
        }
        return Stages.forEach(unreadable(partition), MAX_ENTRIES, entry -> at(topic, entry))
                .thenApply(found -> Stream.concat(
                                found.stream().flatMap(Optional::stream).filter(TopicLoss.Skippable.class::isInstance),
                                found.stream().flatMap(Optional::stream))
                        .findFirst());
    }

    private static List<LogPosition> unreadable(TopicFacts partition) {
        List<TopicFacts.Unreadable> stops = Stream.concat(
                        partition.subscriptions().stream().flatMap(each -> Stream.ofNullable(each.unreadable())),
                        partition.replicators().stream().map(StorageFacts.StuckCursor::entry))
                .filter(entry -> entry.gap() == null || !entry.gap().givenUp())
                .toList();
        // The entries for which a diagnosis prints the skip come first, so that no others displace them.
        return Stream.of(
                        positions(stops.stream().filter(entry -> entry.skip() == CursorAdvice.Skip.POSSIBLE)),
                        Stream.ofNullable(partition.stopsNew()).map(Positions::parse),
                        positions(stops.stream()))
                .flatMap(each -> each)
                .distinct()
                .limit(MAX_ENTRIES)
                .toList();
    }

    private static Stream<LogPosition> positions(Stream<TopicFacts.Unreadable> entries) {
        return entries.map(entry -> new LogPosition(entry.ledger(), entry.entry()))
                .sorted();
    }

    private CompletableFuture<Optional<TopicLoss>> at(PersistentTopic topic, LogPosition entry) {
        CursorAdvice.Skip skip = of(topic, entry.ledgerId());
        if (skip == null || !(topic.getTransactionBuffer() instanceof GivenUpEntries buffer)) {
            return refused(
                    topic, entry, "No skip applies to the last ledger, or with Pulsar's own transaction buffer.");
        }
        if (skip == CursorAdvice.Skip.AFTER_TRANSACTIONS) {
            return refused(topic, entry, CursorAdvice.AWAITS_TRANSACTIONS);
        }
        return buffer.lostAt(entry)
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(Optional.<TopicLoss>empty())
                        : found.get().gone().isEmpty()
                                ? refused(topic, entry, found.get().effect().reason() + ".")
                                : skippable(topic, buffer, found.get()))
                .exceptionallyCompose(failure ->
                        refused(topic, entry, SkipEffect.NOT_PROVEN.reason() + ": " + Causes.text(failure) + "."));
    }

    private static CompletableFuture<Optional<TopicLoss>> refused(
            PersistentTopic topic, LogPosition entry, String reason) {
        return completedFuture(Optional.of(new TopicLoss.Refused(
                "Entry " + entry + " of " + topic.getName() + " cannot be read, and cannot be skipped. " + reason)));
    }

    private CompletableFuture<Optional<TopicLoss>> skippable(
            PersistentTopic topic, GivenUpEntries buffer, LostEntries lost) {
        String log = LogKind.bufferOf(topic.getManagedLedger().getName());
        LogGap gap = lost.gone().span();
        SkipEffect.Note effect = Topics.noteOfSkip(topic, lost.effect());
        LossPreview preview = new LossPreview(
                LogReplay.describe(gap),
                List.of(),
                0,
                List.of(CursorAdvice.COST_OF_SKIP, effect.text(), SkipAdvice.KEEP_INPUTS),
                effect.consumersGoOn() ? List.of() : List.of(new LossPreview.Caution(effect.text(), true)),
                LossPreview.Coverage.COMPLETE);
        return times.find(log, gap.first(), gap.resumeAt())
                .thenApply(sent -> Optional.of(new TopicLoss.Skippable(
                        log, topic.getName(), Causes.text(lost.failure()), preview, sent, () -> buffer.giveUp(lost))));
    }
}
