package io.ackrecovery.lines.outages;

import io.ackrecovery.lines.fixtures.FaultScene;
import java.util.List;

/** A row of {@link RemediesIT}: a fault that keeps logs from loading, and what an operator does about it with Pulsar's own means. */
record Remedy(String name, Fault fault, Cure cure) {

    /** For a fault that Pulsar's own retry overcomes. */
    static final Cure NONE = scene -> {};

    interface Fault {
        /** Returns the logs that have been asked for, and cannot load. */
        List<WaitingLog> cause(FaultScene scene) throws Exception;
    }

    interface Cure {
        /** Returns when the broker has seen the change. */
        void apply(FaultScene scene) throws Exception;
    }
}
