package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.permit.LeaseLimit;
import io.ackrecovery.supervisor.permit.OutageBreaker;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitQueue;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.OutageState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The breaker, backoff and permits of one supervisor, for simulations of many supervisors. */
public final class LocalSupervision {
    private final OutageBreaker breaker;
    private final PermitQueue first;
    private final PermitQueue retries;
    private final Backoff backoff;
    private final Ticker ticker;

    /** @param share limit without a lease, applied separately to retries */
    public LocalSupervision(SupervisorSettings settings, PermitShare share, Ticker ticker) {
        long stalledAfter = settings.stalledAfter().toNanos();
        this.ticker = ticker;
        breaker = new OutageBreaker(settings.outage(), settings.maxRecoveries());
        first = new PermitQueue(
                settings.maxPermits(), new LeaseLimit(share, ticker), stalledAfter, () -> stalledAfter, ticker);
        retries = new PermitQueue(
                settings.maxRetryPermits(), new LeaseLimit(share, ticker), stalledAfter, () -> stalledAfter, ticker);
        backoff = settings.pacing().backoff();
    }

    public boolean isOutage() {
        return breaker.state() == OutageState.OPEN;
    }

    public void request(String id, boolean retry, int failures) {
        (retry ? retries : first).add(id, failures);
    }

    public void progressed(String id) {
        first.progressed(id);
        retries.progressed(id);
    }

    public void queued(String id) {
        first.waited(id, true);
        retries.waited(id, true);
    }

    public void completed(String id) {
        first.completed(id);
        retries.completed(id);
    }

    public void release(String id) {
        first.remove(id);
        retries.remove(id);
    }

    /** Returns the recoveries whose attempts must end because others wait for a permit. */
    public List<String> revokeStalled() {
        return first.revokeStalled(Integer.MAX_VALUE);
    }

    public List<String> grant() {
        return Stream.of(first, retries)
                .flatMap(queue -> queue.grant().stream())
                .toList();
    }

    public long nanosToNextPermit() {
        return Math.min(first.nanosToNextPermit(), retries.nanosToNextPermit());
    }

    public PermitUse use() {
        return new PermitUse(
                first.held(), first.waiting(), first.leased(), retries.held(), retries.waiting(), retries.leased());
    }

    public void lease(PermitLease lease) {
        first.lease(lease);
        retries.lease(lease.ofRetries());
    }

    public List<String> aboveFallback() {
        return Stream.of(first, retries)
                .flatMap(queue -> queue.aboveFallback().stream())
                .toList();
    }

    public void failed(String id) {
        breaker.failed(id, ticker.nanos());
    }

    public void succeeded(String id, boolean retry) {
        if (retry || breaker.state() == OutageState.CLOSED) {
            breaker.succeeded(id, ticker.nanos());
        }
    }

    public Duration backoff(int failures, double random) {
        return backoff.delay(failures, random);
    }
}
