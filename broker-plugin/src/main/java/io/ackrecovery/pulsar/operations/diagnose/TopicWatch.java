package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.diagnose.HeldBackMetric;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.broker.PulsarService;

/** The part of this package that runs before the first diagnosis. Thread-safe. */
public final class TopicWatch implements AutoCloseable {

    private final PulsarService broker;
    private final LoadEvents loads;
    private final List<ObservableDoubleGauge> gauges;

    /** Registers the metric of held-back topics, which samples the open transactions whenever it is read. */
    public TopicWatch(PulsarService broker, InstantSource clock, List<Meter> meters) {
        this.broker = broker;
        Clocks clocks = Clocks.of(clock);
        loads = new LoadEvents(clocks);
        Optional.ofNullable(broker.getBrokerService()).ifPresent(topics -> topics.addTopicEventListener(loads));
        HoldTimes times = new HoldTimes();
        gauges = meters.stream()
                .map(meter -> HeldBackMetric.register(
                        meter, () -> times.longest(HoldTimes.sample(broker), clocks.monotonic())))
                .toList();
    }

    LoadEvents loads() {
        return loads;
    }

    @Override
    public void close() {
        Optional.ofNullable(broker.getBrokerService()).ifPresent(topics -> topics.removeTopicEventListener(loads));
        gauges.forEach(ObservableDoubleGauge::close);
    }
}
