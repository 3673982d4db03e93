package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.PrometheusText;
import org.apache.pulsar.broker.stats.prometheus.PrometheusRawMetricsProvider;
import org.apache.pulsar.common.util.SimpleTextOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds Ack Recovery's metrics to those that the broker serves at {@code /metrics}. */
record BrokerMetrics(PrometheusText metrics) implements PrometheusRawMetricsProvider {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerMetrics.class);

    /** Never throws: otherwise the broker would serve none of its metrics. */
    @Override
    public void generate(SimpleTextOutputStream out) {
        String text;
        try {
            text = metrics.get();
        } catch (RuntimeException | LinkageError failed) {
            LOG.debug("Cannot read the metrics of Ack Recovery", failed);
            return;
        }
        out.write(text);
    }
}
