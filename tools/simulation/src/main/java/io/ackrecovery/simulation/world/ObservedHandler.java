package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's handler behind a {@link SimulatedTarget}, which adds the time, the faults and the events. Once the
 * scenario has ended, it accepts all entries by itself, so that the final checks leave the user's state alone.
 */
final class ObservedHandler<R> implements RecordHandler<ObservedHandler.Decoded<R>> {

    private static final long REAL_SECONDS_PER_BATCH = 10;

    /** The user's record, and the pending-ack entry at the same position that stands for it in the events. */
    record Decoded<R>(PendingAckEntry traced, @Nullable R value) {}

    private final RecordHandler<R> own;
    private final SimulatedTarget target;
    private final SimulatedNode node;
    private final SimulatedLog log;
    private final World world;

    ObservedHandler(RecordHandler<R> own, SimulatedTarget target, SimulatedNode node, SimulatedLog log, World world) {
        this.own = own;
        this.target = target;
        this.node = node;
        this.log = log;
        this.world = world;
    }

    @SuppressWarnings("NullAway") // Only its own applier gets these records.
    static <R> RecordHandler<R> acceptingAll() {
        return RecordHandler.of(entry -> null, value -> {});
    }

    private boolean isActive() {
        return node.isAlive() && !world.hasEnded();
    }

    private RecordHandler<R> handler() {
        return isActive() ? own : acceptingAll();
    }

    private <T> T call(Function<RecordHandler<R>, T> method) {
        try {
            return method.apply(handler());
        } catch (RuntimeException | AssertionError failure) {
            noted(failure);
            throw failure;
        }
    }

    private void run(Consumer<RecordHandler<R>> method) {
        call(handler -> {
            method.accept(handler);
            return handler;
        });
    }

    /** The replay gives a failed assertion a verdict like any other failure, which would hide it from the test. */
    private Throwable noted(Throwable failure) {
        world.outcomes().onHandlerFailed(log.number(), failure);
        return failure;
    }

    @Override
    public Decoder<Decoded<R>> decoder() {
        Decoder<R> decoder = call(RecordHandler::decoder);
        return entry -> new Decoded<>(traced(entry), isActive() ? decode(decoder, entry) : null);
    }

    private PendingAckEntry traced(LogEntry entry) {
        LogPosition position = entry.position();
        if (!log.isTruncated(position) && !log.wasWritten(entry)) {
            world.trace().broken("I2", log.name() + ": entry " + position + " is not decoded as it was written");
        }
        return new PendingAckEntry(position, List.of(SimulatedLog.record(log.firstAtOrAfter(position))));
    }

    private R decode(Decoder<R> decoder, LogEntry entry) throws MalformedRecord {
        try {
            return decoder.decode(entry);
        } catch (MalformedRecord | RuntimeException failure) {
            if (failure instanceof MalformedRecord) {
                log.onDamaged(entry.position(), false);
            }
            world.trace()
                    .add(new Event.DecodeFailed(world.loop().nanos(), node.number(), log.number(), noted(failure)));
            throw failure;
        } catch (AssertionError failure) {
            noted(failure);
            throw failure;
        }
    }

    @Override
    public CompletionStage<Void> apply(List<Decoded<R>> records) {
        return target.apply(
                records.stream().map(Decoded::traced).toList(),
                count -> applyAndWait(records.subList(0, count)).map(this::noted));
    }

    /**
     * Applies the records, and returns the handler's failure. Waits for its stage: if another thread could answer at any
     * virtual time, the seed would not determine the run.
     */
    private Optional<Throwable> applyAndWait(List<Decoded<R>> records) {
        CompletableFuture<Optional<Throwable>> answer = new CompletableFuture<>();
        try {
            Objects.requireNonNull(handler().apply(values(records)), "apply returned null instead of a stage")
                    .whenComplete((done, failure) -> answer.complete(Optional.ofNullable(Causes.unwrap(failure))));
        } catch (Throwable thrown) {
            return Optional.of(Causes.unwrap(thrown));
        }
        try {
            return answer.get(REAL_SECONDS_PER_BATCH, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return abort("interrupted", interrupted);
        } catch (ExecutionException | TimeoutException late) {
            return abort(
                    "the handler of " + log.name() + " did not complete a batch within " + REAL_SECONDS_PER_BATCH
                            + " s of real time. To simulate a slow handler, use Disaster.BadTarget",
                    late);
        }
    }

    private Optional<Throwable> abort(String reason, Exception cause) {
        world.abort(new IllegalStateException(reason, cause));
        return Optional.of(cause);
    }

    private List<R> values(List<Decoded<R>> records) {
        return records.stream().map(Decoded::value).toList();
    }

    @Override
    public void onApplied(List<Decoded<R>> records) {
        run(handler -> handler.onApplied(values(records)));
    }

    @Override
    public void onSkipped(LogGap gap, boolean mayReturn) {
        run(handler -> handler.onSkipped(gap, mayReturn));
    }

    @Override
    public Optional<LogPosition> trimmable() {
        Optional<LogPosition> upTo = call(RecordHandler::trimmable);
        upTo.ifPresent(position ->
                world.trace().add(new Event.Settled(world.loop().nanos(), node.number(), log.number(), position)));
        return upTo;
    }

    @Override
    public boolean isTrimBlocked() {
        return call(RecordHandler::isTrimBlocked);
    }

    @Override
    public void onTrimmed(LogPosition upTo) {
        run(handler -> handler.onTrimmed(upTo));
    }

    @Override
    public void onLogReleased() {
        run(RecordHandler::onLogReleased);
    }
}
