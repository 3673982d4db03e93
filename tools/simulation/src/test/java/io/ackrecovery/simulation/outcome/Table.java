package io.ackrecovery.simulation.outcome;

import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A program's database, whose writes can stall and fail. Its rows are the numbers of the applied records. */
final class Table {
    static final Duration APPLY_TIMEOUT = Duration.ofSeconds(1);

    private static final RecordHandler.Decoder<Integer> DECODER = entry -> (int) entry.payload()[0];

    enum Style {
        ONE_BY_ONE,
        BLOCKING,
        /** Asynchronous, and fails with {@link PartlyApplied}. */
        COUNTING,
        /** Like {@link #COUNTING}, and can sometimes give its batch back. */
        WITHDRAWING,
        /** Asynchronous. A batch that fails has no effect, but the handler does not say so. */
        ATOMIC,
        /** Asynchronous. A batch that fails leaves its first records, and the handler does not say so. */
        UNTIDY
    }

    private final EventLoop loop;
    private final SplittableRandom random;
    private final boolean mayRepeat;
    private final Consumer<String> violations;
    private final List<Integer> rows = new ArrayList<>();
    private int running;
    private boolean isInDoubt;

    /** @param mayRepeat whether the policy has the row that repeats batches */
    Table(EventLoop loop, SplittableRandom random, boolean mayRepeat, Consumer<String> violations) {
        this.loop = loop;
        this.random = random;
        this.mayRepeat = mayRepeat;
        this.violations = violations;
    }

    List<Integer> rows() {
        return List.copyOf(rows);
    }

    boolean isWriting() {
        return running > 0;
    }

    RecordHandler<Integer> handler(Style style) {
        return switch (style) {
            case ONE_BY_ONE -> RecordHandler.of(DECODER, this::insert);
            case BLOCKING -> RecordHandler.blocking(DECODER, this::insertBlocking, loop);
            default -> new Asynchronous(style);
        };
    }

    /** Has no effect if it throws. */
    void insert(int row) throws SQLException {
        if (fails()) {
            throw new SQLException("locked");
        }
        add(row);
    }

    /** Blocks in virtual time: the rest of the world runs within this call. */
    private void insertBlocking(int row) throws SQLException {
        beginWrite();
        long until = loop.nanos() + (stalls() ? drawStall() : 0);
        while (loop.nanos() < until) {
            if (!loop.runOne()) {
                loop.advance(until);
            }
        }
        running--;
        insert(row);
    }

    private void beginWrite() {
        if (running++ > 0) {
            violations.accept("a batch begins while an earlier one may still take effect");
        }
        if (isInDoubt && !mayRepeat) {
            violations.accept("a batch is repeated without the row for that");
        }
    }

    private void add(int row) {
        if (!rows.isEmpty() && row <= rows.get(rows.size() - 1)) {
            boolean isRepetition = rows.contains(row);
            if (isRepetition && isInDoubt && mayRepeat) {
                // That row promises an idempotent target.
                return;
            }
            violations.accept(isRepetition ? "a record is applied twice" : "a record is applied after later ones");
        }
        rows.add(row);
    }

    private boolean fails() {
        return random.nextInt(15) == 0;
    }

    private boolean stalls() {
        return random.nextInt(7) == 0;
    }

    /** The end of a stall can coincide with a timeout. */
    private long drawStall() {
        long halfTimeouts = random.nextInt(2, 10);
        return halfTimeouts * APPLY_TIMEOUT.toNanos() / 2;
    }

    private final class Asynchronous implements RecordHandler<Integer> {
        private final Style style;
        private CompletableFuture<Void> latest = new CompletableFuture<>();

        Asynchronous(Style style) {
            this.style = style;
        }

        @Override
        public Decoder<Integer> decoder() {
            return DECODER;
        }

        @Override
        public CompletionStage<Void> apply(List<Integer> records) {
            beginWrite();
            CompletableFuture<Void> answer = new CompletableFuture<>();
            loop.after(stalls() ? drawStall() : random.nextLong(APPLY_TIMEOUT.toNanos() / 100), () -> {
                if (!answer.isCancelled()) {
                    running--;
                    write(records, answer);
                }
            });
            latest = answer;
            return answer;
        }

        @Override
        public OptionalInt withdraw() {
            if (style != Style.WITHDRAWING || random.nextBoolean() || !latest.cancel(false)) {
                return OptionalInt.empty();
            }
            running--;
            return OptionalInt.of(0);
        }

        private void write(List<Integer> records, CompletableFuture<Void> answer) {
            int good = 0;
            while (good < records.size() && !fails()) {
                good++;
            }
            if (good == records.size()) {
                records.forEach(Table.this::add);
                answer.complete(null);
                return;
            }
            records.subList(0, style == Style.ATOMIC ? 0 : good).forEach(Table.this::add);
            SQLException failure = new SQLException("locked");
            boolean saysHowFar = style == Style.COUNTING || style == Style.WITHDRAWING;
            isInDoubt |= !saysHowFar;
            answer.completeExceptionally(saysHowFar ? new PartlyApplied(good, failure) : failure);
        }
    }
}
