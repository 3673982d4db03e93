package io.ackrecovery.pulsar.operations.repair;

/** Ends a repair before its next step. The message has the reason and the remedy, as sentences. */
final class RepairStopped extends RuntimeException {

    private static final long serialVersionUID = 1L;

    RepairStopped(String reason) {
        super(reason, null, false, false);
    }
}
