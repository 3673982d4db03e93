package io.ackrecovery.admin;

import io.opentelemetry.api.metrics.Meter;
import java.util.function.BooleanSupplier;

/** The metric that shows whether a configured plug-in is active. It also exists while no supervisor does. */
public final class ActiveMetric {

    private ActiveMetric() {}

    /** @param isActive called on any thread, for as long as the meter exists; must not block */
    public static void register(Meter meter, BooleanSupplier isActive) {
        meter.gaugeBuilder("ack_recovery.active")
                .setDescription("1 if the plug-in is active; 0 if it is configured but not active.")
                .buildWithCallback(gauge -> gauge.record(isActive.getAsBoolean() ? 1 : 0));
    }
}
