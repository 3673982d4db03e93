package io.ackrecovery.admin.internal;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of the reads at each bookie. This package is no API. */
public final class ReadMetrics {
    private static final AttributeKey<String> BOOKIE = AttributeKey.stringKey("ack_recovery.bookie");

    /** The reads at one bookie, counted in entries. */
    public record Reads(String bookie, long inFlight, long waiting) {}

    private ReadMetrics() {}

    /**
     * Returns the gauges, which report until they are closed.
     *
     * @param reads called on any thread; must not block
     */
    public static List<ObservableDoubleGauge> register(Meter meter, Supplier<List<Reads>> reads) {
        return List.of(
                meter.gaugeBuilder("ack_recovery.reads.in_flight")
                        .setDescription("Entries that were requested from a bookie and are not answered yet.")
                        .buildWithCallback(gauge -> record(gauge, reads.get(), Reads::inFlight)),
                meter.gaugeBuilder("ack_recovery.reads.waiting")
                        .setDescription("Entries that wait for room in the window of a bookie.")
                        .buildWithCallback(gauge -> record(gauge, reads.get(), Reads::waiting)));
    }

    private static void record(ObservableDoubleMeasurement gauge, List<Reads> all, ToLongFunction<Reads> entries) {
        all.forEach(reads -> gauge.record((double) entries.applyAsLong(reads), Attributes.of(BOOKIE, reads.bookie())));
    }
}
