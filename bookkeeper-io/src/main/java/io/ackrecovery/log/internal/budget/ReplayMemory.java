package io.ackrecovery.log.internal.budget;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The only way from a replay into the {@link ReadBudget}. It lasts for one attempt. If the log has no {@link Account}, as
 * a program's own log has none, only {@link #reserve} has an effect. Sizes are in bytes.
 */
public final class ReplayMemory {

    private final Optional<Account> account;
    private final LongUnaryOperator reserveOfLog;

    private ReplayMemory(Optional<Account> account, LongUnaryOperator reserveOfLog) {
        this.account = account;
        this.reserveOfLog = reserveOfLog;
    }

    /** The attempt has its permit, and the log is open. */
    public static ReplayMemory beginAttempt(Optional<Account> account, LongUnaryOperator reserveOfLog) {
        ReplayMemory memory = new ReplayMemory(account, reserveOfLog);
        memory.account.ifPresent(Account::unpark);
        return memory;
    }

    /** Replaces the reservation for what the replay holds or is about to read, and returns how much of it was granted. */
    public long reserve(long bytes) {
        // A program's log can override this method to set a limit of its own.
        return reserveOfLog.applyAsLong(bytes);
    }

    /** The replay is about to read. That read returns only what fits, and may wait for room. */
    public void beginRead() {
        account.ifPresent(Account::beginRead);
    }

    /**
     * Records what the replay holds, whether it fits or not.
     *
     * @param isReading false if the bytes include the result of the latest read, or that read was given up
     */
    public void hold(long bytes, boolean isReading) {
        account.ifPresent(own -> own.hold(bytes, isReading));
    }

    /** The attempt has given up its permit while it waits. */
    public void park() {
        account.ifPresent(Account::park);
    }

    public boolean isOverdrawn() {
        return account.filter(Account::isOverdrawn).isPresent();
    }

    /** Whether a read of another log waits for the overdraft that this one has. */
    public boolean blocksOthers() {
        return account.filter(Account::blocksOthers).isPresent();
    }

    /** Leaves the overdraft to other logs for this time, unless none uses it. */
    public void yieldFor(Duration pause) {
        account.ifPresent(own -> own.yieldFor(pause));
    }

    /** The attempt holds no batch, and reads no more. Other logs must not wait for its overdraft during its backoff. */
    public void endAttempt() {
        account.ifPresent(Account::returnOverdraft);
    }
}
