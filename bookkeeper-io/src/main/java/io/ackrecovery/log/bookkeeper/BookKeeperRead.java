package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.bookie.FailedRange;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.offload.OffloaderCalls.Call;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of one read of a {@link BookKeeperLog}. The read can take several requests in turn, as when it passes a
 * trimmed ledger. Thread-safe.
 */
final class BookKeeperRead implements ReadState {

    private final Claim claim;
    private final UnaryOperator<LogPosition> nextNeeded;

    /** Cleared at the end of its request, so that the state keeps no entries. */
    private final AtomicReference<@Nullable LedgerRead> atBookies = new AtomicReference<>();

    private volatile @Nullable OffloadedLedger offloaded;
    private volatile @Nullable FailedRange ifFailed;
    private volatile Duration failoverTime = Duration.ZERO;

    /** @param nextNeeded where a read from a position begins */
    BookKeeperRead(Claim claim, UnaryOperator<LogPosition> nextNeeded) {
        this.claim = claim;
        this.nextNeeded = nextNeeded;
    }

    Claim claim() {
        return claim;
    }

    /** The next request is for this range. */
    void turnTo(FailedRange range, Duration timeToAskAll) {
        ifFailed = range;
        failoverTime = timeToAskAll;
        offloaded = null;
    }

    void await(LedgerRead request) {
        atBookies.set(request);
        request.entries().whenComplete((entries, failure) -> atBookies.compareAndSet(request, null));
    }

    void await(OffloadedLedger ledger) {
        offloaded = ledger;
    }

    /** Empty before the first request. */
    Optional<FailedRange> ifFailed() {
        return Optional.ofNullable(ifFailed);
    }

    @Override
    public Duration failoverTime() {
        return failoverTime;
    }

    @Override
    public boolean isQueued() {
        return claim.isWaiting()
                || request().filter(LedgerRead::isQueued).isPresent()
                || call().filter(Call::isQueued).isPresent();
    }

    @Override
    public boolean isHeldBack() {
        return claim.isWaiting()
                || request().filter(LedgerRead::isHeldBack).isPresent()
                || call().filter(Call::isHeldBack).isPresent();
    }

    @Override
    public Optional<String> awaitedStorage() {
        if (claim.isWaiting()) {
            return Optional.of(ReadBudget.NAME);
        }
        return Optional.ofNullable(offloaded)
                .filter(ledger -> ledger.awaited().isPresent())
                .map(OffloadedLedger::storage)
                .or(() -> request().flatMap(LedgerRead::bookie));
    }

    @Override
    public @Nullable LogGap unavailableFrom(LogPosition from, PendingAckLog log) {
        return ifFailed()
                .filter(range -> range.rest().first().equals(nextNeeded.apply(from)))
                .map(FailedRange::unavailable)
                .orElse(null);
    }

    private Optional<LedgerRead> request() {
        return Optional.ofNullable(atBookies.get());
    }

    private Optional<Call<?>> call() {
        return Optional.ofNullable(offloaded).flatMap(OffloadedLedger::awaited);
    }
}
