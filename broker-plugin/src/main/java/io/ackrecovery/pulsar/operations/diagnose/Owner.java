package io.ackrecovery.pulsar.operations.diagnose;

/**
 * The broker that owns a topic or coordinator.
 *
 * @param broker empty if there is no owner, or it is not known
 * @param error why the owner was not examined, as a clause that names it; empty otherwise
 */
record Owner(String broker, String error) {

    static final Owner NONE = new Owner("", "");

    static Owner answering(String broker) {
        return new Owner(broker, "");
    }

    boolean hasFailed() {
        return !error.isEmpty();
    }
}
