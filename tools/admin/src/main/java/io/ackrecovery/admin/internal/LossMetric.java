package io.ackrecovery.admin.internal;

import io.ackrecovery.admin.TermNames;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.util.List;

/** Counts each loss once, whereas {@code ack_recovery.gaps} counts it at each load. Thread-safe. */
public final class LossMetric {

    /** How the data was given up. The names are values of an attribute. */
    public enum Cause {
        SKIP,
        AUTOMATIC_SKIP,
        /** A last ledger that had entries. */
        MISSING_LEDGER,
        /** A last ledger that may never have been used. */
        UNKNOWN_LEDGER
    }

    private static final AttributeKey<String> CAUSE = AttributeKey.stringKey("ack_recovery.cause");

    private volatile List<LongCounter> counters = List.of();

    public void register(List<Meter> meters) {
        counters = meters.stream()
                .map(meter -> meter.counterBuilder("ack_recovery.losses")
                        .setUnit("{loss}")
                        .setDescription("New losses, by cause.")
                        .build())
                .toList();
        for (Cause cause : Cause.values()) {
            add(cause, 0);
        }
    }

    public void add(Cause cause) {
        add(cause, 1);
    }

    private void add(Cause cause, int losses) {
        counters.forEach(counter -> counter.add(losses, Attributes.of(CAUSE, TermNames.of(cause))));
    }
}
