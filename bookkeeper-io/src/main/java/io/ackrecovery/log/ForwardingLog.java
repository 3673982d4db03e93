package io.ackrecovery.log;

import io.ackrecovery.log.internal.budget.Account;
import io.ackrecovery.log.internal.budget.Budgeted;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Forwards every call to another log. A subclass overrides the calls that it changes. Derive the result of a read from
 * the forwarded one, so that it keeps its state: see {@link LogRead}.
 */
public abstract class ForwardingLog implements PendingAckLog, Budgeted {

    protected final PendingAckLog log;

    protected ForwardingLog(PendingAckLog log) {
        this.log = log;
    }

    @Override
    public String name() {
        return log.name();
    }

    @Override
    public LogPosition first() {
        return log.first();
    }

    @Override
    public Optional<LogPosition> startingPoint() {
        return log.startingPoint();
    }

    @Override
    public boolean followsTrims() {
        return log.followsTrims();
    }

    @Override
    public LogPosition trimmedBefore() {
        return log.trimmedBefore();
    }

    @Override
    public Optional<Scope> scope() {
        return log.scope();
    }

    @Override
    public void resume(Scope earlier) {
        log.resume(earlier);
    }

    @Override
    public boolean skipsOnlyUnreadable() {
        return log.skipsOnlyUnreadable();
    }

    @Override
    public LogPosition end() {
        return log.end();
    }

    @Override
    public long size() {
        return log.size();
    }

    @Override
    public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
        return log.read(from, maxEntries, maxBytes);
    }

    @Override
    public long reserve(long bytes) {
        return log.reserve(bytes);
    }

    @Override
    public Optional<Account> budgetAccount() {
        return Budgeted.accountOf(log);
    }

    @Override
    public CompletionStage<Void> confirmOwned() {
        return log.confirmOwned();
    }

    @Override
    public CompletionStage<Optional<String>> evidenceAgainst(LogPosition position) {
        return log.evidenceAgainst(position);
    }

    @Override
    public LogGap restOfLedger(LogPosition from) {
        return log.restOfLedger(from);
    }

    @Override
    public CompletionStage<Set<LogPosition>> unreadableFrom(
            LogPosition entry, boolean orUnavailable, Duration patience) {
        return log.unreadableFrom(entry, orUnavailable, patience);
    }

    @Override
    public void omit(Set<LogPosition> entries) {
        log.omit(entries);
    }

    @Override
    public List<LogGap> givenUp() {
        return log.givenUp();
    }

    @Override
    public List<Long> missingLedgers() {
        return log.missingLedgers();
    }

    @Override
    public ApprovedGaps approved() {
        return log.approved();
    }

    @Override
    public CompletionStage<Void> approve(ApprovedGaps gaps) {
        return log.approve(gaps);
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return log.trim(upTo);
    }

    @Override
    public CompletionStage<Void> close() {
        return log.close();
    }
}
