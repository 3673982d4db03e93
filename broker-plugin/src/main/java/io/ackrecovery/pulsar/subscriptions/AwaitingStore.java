package io.ackrecovery.pulsar.subscriptions;

/** A subscription whose log was found, and whose handle has not asked for its store yet. A key of {@link FoundLogs}. */
public interface AwaitingStore {
    /**
     * A handle that is closed after its log was found does not ask for a store, and would not answer its clients.
     *
     * @return whether the subscription is closed
     */
    boolean answerIfClosed();
}
