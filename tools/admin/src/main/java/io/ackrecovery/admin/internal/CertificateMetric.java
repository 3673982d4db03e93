package io.ackrecovery.admin.internal;

import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Shows for how long the cluster certificate of a broker is still valid. */
public final class CertificateMetric {

    private CertificateMetric() {}

    /** Returns the gauge, which reports until it is closed, and only while there is a certificate. */
    public static ObservableDoubleGauge register(Meter meter, Supplier<Optional<Duration>> left) {
        return meter.gaugeBuilder("ack_recovery.cluster.certificate.left")
                .setDescription("Time until the cluster certificate expires; negative once it has.")
                .setUnit("s")
                .buildWithCallback(gauge -> left.get().ifPresent(time -> gauge.record((double) time.toSeconds())));
    }
}
