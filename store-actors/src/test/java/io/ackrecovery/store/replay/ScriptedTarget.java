package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.record.TopicPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A target that records the entries it receives. It completes immediately unless the test sets another response. */
final class ScriptedTarget implements PendingAckTarget {

    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<LogPosition> received = new ArrayList<>();
    private Function<List<PendingAckEntry>, CompletionStage<Void>> answer = entries -> done();
    private Supplier<Optional<TopicPosition>> settled = Optional::empty;
    private Optional<TopicPosition> markDeleted = Optional.empty();
    private Appended appended;
    private OptionalInt withdrawn = OptionalInt.empty();

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        batchSizes.add(entries.size());
        entries.forEach(entry -> received.add(entry.position()));
        return answer.apply(entries);
    }

    @Override
    public Optional<TopicPosition> settled() {
        return settled.get();
    }

    @Override
    public Optional<TopicPosition> markDeleted() {
        return markDeleted;
    }

    @Override
    public Optional<Appended> appended() {
        return Optional.ofNullable(appended);
    }

    @Override
    public OptionalInt withdraw() {
        return withdrawn;
    }

    /** Lets {@link #withdraw} return that this many entries of the batch were applied. */
    void withdrawAfter(int applied) {
        withdrawn = OptionalInt.of(applied);
    }

    static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the stage of all further calls, which the test completes. */
    CompletableFuture<Void> hold() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        answer = entries -> held;
        return held;
    }

    void respondWith(Function<List<PendingAckEntry>, CompletionStage<Void>> newAnswer) {
        answer = newAnswer;
    }

    void settledBy(Supplier<Optional<TopicPosition>> newSettled) {
        settled = newSettled;
    }

    void settle(long entry) {
        settled = () -> Optional.of(new TopicPosition(9, entry));
    }

    void markDelete(long entry) {
        markDeleted = Optional.of(new TopicPosition(9, entry));
    }

    void append(LogPosition upTo, long highestAcked) {
        appended = new Appended(upTo, new TopicPosition(9, highestAcked));
    }

    List<LogPosition> received() {
        return received;
    }

    List<Integer> batchSizes() {
        return batchSizes;
    }
}
