package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.recoveries.Caller.Need;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The caller of a request that is addressed to this broker. Such a request is never passed on, so none can loop.
 *
 * @param getsKeys false for a broker that would pass the keys of messages on to any of its clients
 */
public record Addressed(Caller sender, String name, boolean getsKeys) implements Caller {

    @Override
    public CompletionStage<Void> require(Need need) {
        return sender.require(need);
    }

    @Override
    public CompletionStage<Boolean> mayReadAll() {
        return sender.mayReadAll();
    }

    @Override
    public CompletionStage<Boolean> mayReadTopic(String topic) {
        return sender.mayReadTopic(topic);
    }

    @Override
    public CompletionStage<Boolean> mayConsume(String topic) {
        return getsKeys ? sender.mayConsume(topic) : CompletableFuture.completedStage(false);
    }

    @Override
    public CompletionStage<Boolean> mayReadNamespace(String namespace) {
        return sender.mayReadNamespace(namespace);
    }
}
