package io.ackrecovery.store.internal;

/** What the topics and subscriptions of a broker do with one of the {@link KeptIds} when a low-water mark passes it. */
public enum CleanUp {
    /** They use the plug-in's buffer and store, and keep the transaction open. */
    KEEPS,
    /** Some use Pulsar's own, and abort it. */
    ABORTS,
    /** For a tool that does not see the brokers. */
    UNKNOWN
}
