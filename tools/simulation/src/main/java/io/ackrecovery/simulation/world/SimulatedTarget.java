package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.simulation.Disaster.BadTarget;
import io.ackrecovery.simulation.Disaster.Step;
import io.ackrecovery.simulation.Disaster.TargetFault;
import io.ackrecovery.simulation.Disaster.Throws;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** The target of one Recover command. Applies entries in slices on the shared thread of its broker, unless a disaster changes that. */
public final class SimulatedTarget implements PendingAckTarget {

    private static final long NANOS_PER_ENTRY = 20_000;
    private static final long SLOW = TimeUnit.SECONDS.toNanos(10);
    private static final long TOO_SLOW = TimeUnit.SECONDS.toNanos(90);
    /** Time in which the mark-delete position of the subscription advances by one entry. */
    private static final long NANOS_PER_SETTLED = TimeUnit.SECONDS.toNanos(5);

    private static final Set<TargetFault> STILL_APPLYING =
            Set.of(TargetFault.SLOW, TargetFault.TOO_SLOW, TargetFault.HIDES_SETTLED);

    private final SimulatedNode node;
    private final SimulatedLog log;
    private final int commandId;
    private final World world;
    private final Map<Integer, TargetFault> faults;
    private final Optional<RecordHandler<?>> own;
    private int given;

    /** @param faults faults by the number of the batch that they affect */
    SimulatedTarget(
            SimulatedNode node, SimulatedLog log, int commandId, World world, Map<Integer, TargetFault> faults) {
        this.node = node;
        this.log = log;
        this.commandId = commandId;
        this.world = world;
        this.faults = faults;
        this.own = world.scenario()
                .workload()
                .map(workload -> world.hasEnded()
                        ? ObservedHandler.acceptingAll()
                        : Objects.requireNonNull(
                                workload.handlers().apply(log.number()), "the handler of " + log.name() + " is null"));
    }

    /** The user's handler behind this target. Only for a scenario that has one. */
    RecordHandler<?> ownHandler() {
        return new ObservedHandler<>(own.orElseThrow(), this, node, log, world);
    }

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        return apply(entries, count -> Optional.empty());
    }

    /** @param effect applies so many entries from the start of the batch, and returns its failure */
    CompletionStage<Void> apply(List<PendingAckEntry> entries, IntFunction<Optional<Throwable>> effect) {
        if (!node.isAlive()) {
            return new CompletableFuture<>();
        }
        EventLoop loop = world.loop();
        world.trace().add(new Event.Applying(loop.nanos(), node.number(), log.number(), commandId, entries));
        CompletableFuture<Void> answer = new CompletableFuture<>();
        TargetFault fault = faults.get(++given);
        if (fault == null || STILL_APPLYING.contains(fault)) {
            Optional<Throwable> failure = world.failures()
                    .take(log.number(), Step.APPLY_BATCH)
                    .or(() -> applyUntilFailure(entries.size(), effect));
            if (failure.isPresent()) {
                recordFailure(entries, failure.get());
                return CompletableFuture.failedFuture(failure.get());
            }
            world.failures().count(log.number(), Step.APPLY, entries.size());
        }
        long work = entries.size() * NANOS_PER_ENTRY;
        if (fault == null || fault == TargetFault.HIDES_SETTLED) {
            world.scenario().policy().work(node, loop, work, () -> complete(answer, null));
            return answer;
        }
        onFired(given, fault);
        switch (fault) {
            case FAILS -> loop.after(work, () -> complete(answer, UnexpectedFailures.failure(loop.random())));
            case SLOW -> loop.after(SLOW, () -> complete(answer, null));
            case TOO_SLOW -> loop.after(TOO_SLOW, () -> complete(answer, null));
            case THROWS -> {
                Throwable thrown = UnexpectedFailures.thrown(loop.random());
                recordApplied(thrown);
                throw SimulatedTarget.<RuntimeException>unchecked(thrown);
            }
            case ANSWERS_NULL -> {
                recordApplied(new IllegalStateException("the target returned null"));
                return null;
            }
            default -> {}
        }
        return answer;
    }

    private void onFired(int nth, TargetFault fault) {
        world.unfired().onFired(new BadTarget(log.number(), nth, fault));
    }

    /** Applies the entries before the first that a disaster makes fail. Returns the failure of the batch. */
    private Optional<Throwable> applyUntilFailure(int size, IntFunction<Optional<Throwable>> effect) {
        for (int index = 0; index < size; index++) {
            Optional<Throws> scripted = world.failures().peek(log.number(), Step.APPLY, index);
            if (scripted.isPresent()) {
                Optional<Throwable> earlier = index == 0 ? Optional.empty() : effect.apply(index);
                return earlier.isPresent()
                        ? earlier
                        : Optional.of(new PartlyApplied(index, world.failures().fire(scripted.get())));
            }
        }
        return effect.apply(size);
    }

    private void recordFailure(List<PendingAckEntry> entries, Throwable failure) {
        int applied = failure instanceof PartlyApplied partly ? partly.applied() : -1;
        Throwable cause = Causes.unwrap(failure instanceof PartlyApplied ? failure.getCause() : failure);
        if (applied < 0 || applied >= entries.size()) {
            recordApplied(cause);
            return;
        }
        LogPosition position = entries.get(applied).position();
        log.onDamaged(position, false);
        world.failures().count(log.number(), Step.APPLY, applied + 1L);
        world.trace()
                .add(new Event.Rejected(
                        world.loop().nanos(),
                        node.number(),
                        log.number(),
                        commandId,
                        applied,
                        entries.size() - applied,
                        position,
                        cause));
    }

    private void complete(CompletableFuture<Void> answer, Throwable failure) {
        if (!node.isAlive()) {
            return;
        }
        recordApplied(failure);
        if (failure == null) {
            answer.complete(null);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    private void recordApplied(Throwable failure) {
        world.trace().add(new Event.Applied(world.loop().nanos(), node.number(), log.number(), commandId, failure));
    }

    /** Throws a checked exception without declaring it, as a misbehaving target can. */
    @SuppressWarnings("unchecked")
    private static <X extends Throwable> X unchecked(Throwable failure) throws X {
        throw (X) failure;
    }

    @Override
    public Optional<TopicPosition> settled() {
        if (faults.containsValue(TargetFault.HIDES_SETTLED)) {
            faults.forEach((nth, fault) -> {
                if (fault == TargetFault.HIDES_SETTLED) {
                    onFired(nth, fault);
                }
            });
            throw new IllegalStateException("simulated failure of settled()");
        }
        return Optional.of(settledAt(log, world.loop().nanos()));
    }

    public static TopicPosition settledAt(SimulatedLog log, long nanos) {
        return new TopicPosition(SimulatedLog.TOPIC_LEDGER, Math.min(log.size(), nanos / NANOS_PER_SETTLED) - 1);
    }
}
