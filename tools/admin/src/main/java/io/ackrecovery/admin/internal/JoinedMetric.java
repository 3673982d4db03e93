package io.ackrecovery.admin.internal;

import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.util.function.BooleanSupplier;

/** Shows whether a node with clustering enabled is in a cluster. */
public final class JoinedMetric {

    private JoinedMetric() {}

    /** Returns the gauge, which reports until it is closed. */
    public static ObservableDoubleGauge register(Meter meter, BooleanSupplier isJoined) {
        return meter.gaugeBuilder("ack_recovery.cluster.joined")
                .setDescription("1 if this node is in a cluster; 0 if clustering is enabled and it is in none.")
                .buildWithCallback(gauge -> gauge.record(isJoined.getAsBoolean() ? 1 : 0));
    }
}
