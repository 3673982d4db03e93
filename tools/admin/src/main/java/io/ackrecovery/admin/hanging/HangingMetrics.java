package io.ackrecovery.admin.hanging;

import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of hanging transactions. They are absent while there is no check. */
public final class HangingMetrics {

    private HangingMetrics() {}

    /**
     * Returns the gauges, which report until they are closed.
     *
     * @param report called on any thread; must not block
     */
    public static List<ObservableDoubleGauge> register(Meter meter, Supplier<HangingReport> report) {
        return List.of(
                meter.gaugeBuilder("ack_recovery.hanging.transactions")
                        .setDescription(
                                "Transactions that hang in a topic, subscription or coordinator of this broker.")
                        .buildWithCallback(gauge -> gauge.record(report.get().count())),
                meter.gaugeBuilder("ack_recovery.hanging.not_known")
                        .setDescription("Old open transactions of this broker about which no coordinator answers.")
                        .buildWithCallback(gauge -> gauge.record(report.get().notKnown().stream()
                                .mapToInt(HangingReport.NotKnown::transactions)
                                .sum())),
                meter.gaugeBuilder("ack_recovery.hanging.oldest")
                        .setDescription("The age of the oldest hanging transaction; 0 if there is none.")
                        .setUnit("s")
                        .buildWithCallback(gauge -> gauge.record(report.get().transactions().stream()
                                .mapToDouble(hanging -> hanging.ageInMillis() / 1000.0)
                                .max()
                                .orElse(0))));
    }

    /**
     * Returns the gauge that shows a check which has stopped. The other gauges then keep their last values.
     *
     * @param delay called on any thread; must not block
     */
    public static ObservableDoubleGauge registerDelay(Meter meter, Supplier<Duration> delay) {
        return meter.gaugeBuilder("ack_recovery.hanging.check_delay")
                .setDescription("For how long the result of the next check has been due.")
                .setUnit("s")
                .buildWithCallback(gauge -> gauge.record(delay.get().toMillis() / 1000.0));
    }
}
