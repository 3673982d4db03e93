package io.ackrecovery.store.internal;

import java.util.Optional;

/**
 * The counter from which a coordinator assigns transaction numbers. It rises by one for each transaction, by 2^32 for a
 * skip of lost records, and by a jump that passes ids from another Pulsar cluster. A jump is a multiple of 10^14, so
 * the lower 14 digits go on counting as if there had been none, and no jump has to be recorded.
 *
 * @param last the number that was assigned last; -1 before the first
 */
public record TransactionCounter(long last) {

    /** What a broker adds to the counter when it loads a log with a gap: more than a lost ledger can have used. */
    public static final long NUMBERS_OF_A_GAP = 1L << 32;

    private static final long JUMP = 100_000_000_000_000L;

    /** Keeps the first jump below 2^53, which all JSON parsers read exactly. */
    private static final int JUMP_LENGTHS = 64;

    /** {@link KeptIds} store numbers of up to 18 digits. */
    private static final long LAST_JUMP = 9_998;

    /** Whether the number lies at least 10^14 beyond the end of any jump, so that no counter has to pass it. */
    public static boolean isOutOfReach(long number) {
        return number >= (LAST_JUMP + 2) * JUMP;
    }

    /**
     * Whether the coordinator has assigned this number. A number that a jump has passed counts as assigned once the
     * lower digits have reached it, which only makes the rule for ending a transaction stricter.
     */
    public boolean hasAssigned(long number) {
        return hasPassed(number) && assignedSince(number) >= 0;
    }

    /** Whether the coordinator has assigned this number, and has skipped lost records since. */
    public boolean hasSkippedSince(long number) {
        return hasPassed(number) && assignedSince(number) >= NUMBERS_OF_A_GAP / 2;
    }

    private long assignedSince(long number) {
        return Math.floorMod(last - number + JUMP / 2, JUMP) - JUMP / 2;
    }

    /** Whether no future transaction gets this number. */
    public boolean hasPassed(long number) {
        return number <= last;
    }

    /**
     * The counter after a jump to at least 10^14 beyond this number; empty if the numbers would run out.
     *
     * @param arbitrary chooses the length. With a fixed one, two Pulsar clusters that have each jumped would land on
     *     each other's ids
     */
    public Optional<TransactionCounter> beyond(long number, long arbitrary) {
        long jumps = (Math.max(number, last) - last) / JUMP + 2 + Math.floorMod(arbitrary, JUMP_LENGTHS);
        return number / JUMP > LAST_JUMP || last / JUMP + jumps > LAST_JUMP
                ? Optional.empty()
                : Optional.of(new TransactionCounter(last + jumps * JUMP));
    }
}
