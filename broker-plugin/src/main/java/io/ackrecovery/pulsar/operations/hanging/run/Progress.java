package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.runtime.Clocks;
import java.time.Duration;

/** What a running command is doing, and whether a client still asks for that. Thread-safe. */
final class Progress {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Clocks clocks;
    private final boolean goesOnAlone;
    private volatile String text = "Asking the brokers";
    private volatile long askedAt;

    Progress(Clocks clocks, boolean goesOnAlone) {
        this.clocks = clocks;
        this.goesOnAlone = goesOnAlone;
        askedAt = clocks.monotonic();
    }

    /** Throws a {@link Refusal} to stop a preview that has lost its client. */
    void set(String doing) {
        if (!goesOnAlone && clocks.monotonic() - askedAt > PATIENCE.toMillis()) {
            throw new Refusal(503, "the client has stopped asking");
        }
        text = doing;
    }

    String text() {
        return text;
    }

    void onAsked() {
        askedAt = clocks.monotonic();
    }
}
