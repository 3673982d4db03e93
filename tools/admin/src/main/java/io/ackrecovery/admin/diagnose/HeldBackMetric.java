package io.ackrecovery.admin.diagnose;

import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.util.function.LongSupplier;

/** The longest time for which a transaction that is still open has held back a topic. */
public final class HeldBackMetric {

    private HeldBackMetric() {}

    /**
     * Returns the gauge, which reports until it is closed.
     *
     * @param millis called on any thread; must not block
     */
    public static ObservableDoubleGauge register(Meter meter, LongSupplier millis) {
        return meter.gaugeBuilder("ack_recovery.held_back.longest")
                .setDescription("The longest time for which an open transaction has held back a topic of this broker.")
                .setUnit("s")
                .buildWithCallback(gauge -> gauge.record(millis.getAsLong() / 1000.0));
    }
}
