package io.ackrecovery.admin;

import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.LongUpDownCounter;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The OpenTelemetry metrics of one supervisor, listed in docs/monitoring.md. No attribute identifies a recovery, so the number of time
 * series does not grow with the number of recoveries. Not thread-safe. Each supervisor needs its own instance; close it when the supervisor
 * has ended.
 */
public final class RecoveryMetrics implements RecoveryObserver, AutoCloseable {
    private static final AttributeKey<String> KIND = AttributeKey.stringKey("ack_recovery.kind");
    private static final AttributeKey<String> PHASE = AttributeKey.stringKey("ack_recovery.phase");
    private static final AttributeKey<String> VERDICT = AttributeKey.stringKey("ack_recovery.verdict");
    private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("ack_recovery.outcome");
    private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

    /** Bucket boundaries in seconds: from a short log to an outage of one hour. */
    private static final List<Double> DURATIONS =
            List.of(0.01, 0.03, 0.1, 0.3, 1.0, 3.0, 10.0, 30.0, 60.0, 300.0, 900.0, 3600.0);

    /** The phases in which a subscription waits for its log. */
    private static final Set<RecoveryPhase> IN_PROGRESS = EnumSet.of(
            RecoveryPhase.AWAITING_PERMIT, RecoveryPhase.OPENING, RecoveryPhase.RECOVERING, RecoveryPhase.BACKING_OFF);

    private final Function<String, Kind> kinds;
    private final LongCounter attempts;
    private final LongCounter failures;
    private final LongCounter gaps;
    private final LongCounter entries;
    private final LongUpDownCounter entriesLeft;
    private final LongUpDownCounter recoveries;
    private final LongUpDownCounter untrimmable;
    private final LongUpDownCounter outages;
    private final DoubleHistogram durations;
    private final ErrorTypes errorTypes = new ErrorTypes();
    private final LongestTime inProgress;
    private final LongestTime blocked;
    private final Map<String, Long> left = new HashMap<>();
    private final List<ObservableDoubleGauge> callbacks;

    private RecoveryMetrics(Meter meter, Function<String, Kind> kinds, Ticker ticker) {
        this.kinds = kinds;
        attempts = meter.counterBuilder("ack_recovery.attempts")
                .setUnit("{attempt}")
                .setDescription("Attempts started.")
                .build();
        failures = meter.counterBuilder("ack_recovery.failures")
                .setUnit("{failure}")
                .setDescription("Failed attempts, by phase and verdict.")
                .build();
        gaps = meter.counterBuilder("ack_recovery.gaps")
                .setUnit("{gap}")
                .setDescription("Losses skipped.")
                .build();
        entries = meter.counterBuilder("ack_recovery.entries.applied")
                .setUnit("{entry}")
                .setDescription("Entries applied.")
                .build();
        entriesLeft = meter.upDownCounterBuilder("ack_recovery.entries.left")
                .setUnit("{entry}")
                .setDescription(
                        "Entries that recoveries in progress have yet to apply, without logs that are not open yet.")
                .build();
        untrimmable = meter.upDownCounterBuilder("ack_recovery.untrimmable.logs")
                .setUnit("{log}")
                .setDescription("Recovered logs that cannot be trimmed because all their entries are still needed.")
                .build();
        recoveries = meter.upDownCounterBuilder("ack_recovery.recoveries")
                .setUnit("{recovery}")
                .setDescription("Current recoveries, by kind and phase.")
                .build();
        outages = meter.upDownCounterBuilder("ack_recovery.outage")
                .setUnit("{outage}")
                .setDescription("1 during an outage, when many recoveries fail at the same time; otherwise 0.")
                .build();
        durations = meter.histogramBuilder("ack_recovery.replay.duration")
                .setUnit("s")
                .setDescription("Time from the request to the end of a recovery, including waits and backoff.")
                .setExplicitBucketBoundariesAdvice(DURATIONS)
                .build();
        inProgress = new LongestTime(ticker);
        blocked = new LongestTime(ticker);
        callbacks = List.of(
                meter.gaugeBuilder("ack_recovery.replay.longest")
                        .setUnit("s")
                        .setDescription("Time since the start of the longest recovery in progress; 0 if there is none.")
                        .buildWithCallback(gauge -> gauge.record(inProgress.seconds())),
                meter.gaugeBuilder("ack_recovery.untrimmable.longest")
                        .setUnit("s")
                        .setDescription(
                                "For how long the first of the untrimmable logs could not be trimmed; 0 if there is none.")
                        .buildWithCallback(gauge -> gauge.record(blocked.seconds())));
    }

    /** Registers the instruments with the meter. All recoveries are of subscriptions. */
    public static RecoveryMetrics create(Meter meter) {
        return create(meter, id -> Kind.SUBSCRIPTION);
    }

    /** @param kinds returns the kind of a recovery, always the same for the same id */
    public static RecoveryMetrics create(Meter meter, Function<String, Kind> kinds) {
        return create(meter, kinds, Ticker.system());
    }

    static RecoveryMetrics create(Meter meter, Function<String, Kind> kinds, Ticker ticker) {
        RecoveryMetrics metrics = new RecoveryMetrics(meter, kinds, ticker);
        metrics.reportZeros();
        return metrics;
    }

    /** Exports every time series from the start, so that queries and alerts do not see missing data. */
    private void reportZeros() {
        attempts.add(0);
        gaps.add(0);
        entries.add(0);
        entriesLeft.add(0);
        untrimmable.add(0);
        outages.add(0);
        for (Kind kind : Kind.values()) {
            for (RecoveryPhase phase : RecoveryPhase.values()) {
                count(kind, phase, 0);
            }
        }
    }

    @Override
    public void phaseChanged(String id, RecoveryPhase from, RecoveryPhase to) {
        Kind kind = kinds.apply(id);
        count(kind, from, -1);
        count(kind, to, 1);
        boolean progresses = to != null && IN_PROGRESS.contains(to);
        inProgress.set(id, progresses);
        if (!progresses) {
            setLeft(id, 0);
        }
        trimBlocked(id, false);
    }

    @Override
    public void attemptBegan(String id, int attempt) {
        attempts.add(1);
    }

    @Override
    public void progressed(String id, Progress before, Progress now) {
        entries.add(Math.max(0, now.applied() - before.applied()));
        setLeft(id, Math.max(0, now.expected() - now.applied()));
    }

    private void setLeft(String id, long now) {
        Long before = now == 0 ? left.remove(id) : left.put(id, now);
        entriesLeft.add(now - (before == null ? 0 : before));
    }

    @Override
    public void trimBlocked(String id, boolean isBlocked) {
        if (blocked.set(id, isBlocked)) {
            untrimmable.add(isBlocked ? 1 : -1);
        }
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        failures.add(
                1,
                Attributes.of(
                        ERROR_TYPE,
                        errorTypes.of(cause),
                        PHASE,
                        TermNames.of(phase),
                        VERDICT,
                        TermNames.ofClass(verdict)));
    }

    @Override
    public void skipped(String id, Gap gap) {
        gaps.add(1);
    }

    @Override
    public void ended(String id, Outcome outcome, int attemptsBegun, Duration took) {
        durations.record(took.toNanos() / 1e9, Attributes.of(OUTCOME, TermNames.ofClass(outcome)));
    }

    @Override
    public void outageBegan(int failing) {
        outages.add(1);
    }

    @Override
    public void outageEnded(Duration lasted) {
        outages.add(-1);
    }

    /** Removes the metrics that are computed when they are read. */
    @Override
    public void close() {
        for (ObservableDoubleGauge callback : callbacks) {
            callback.close();
        }
    }

    private void count(Kind kind, RecoveryPhase phase, int change) {
        if (phase != null) {
            recoveries.add(change, Attributes.of(KIND, TermNames.of(kind), PHASE, TermNames.of(phase)));
        }
    }
}
