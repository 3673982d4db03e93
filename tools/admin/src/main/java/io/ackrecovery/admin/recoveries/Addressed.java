package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.recoveries.Caller.Need;
import java.util.concurrent.CompletionStage;

/** The caller of a request that is addressed to this broker. Such a request is never passed on, so none can loop. */
public record Addressed(Caller sender, String name) implements Caller {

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
    public CompletionStage<Boolean> mayReadNamespace(String namespace) {
        return sender.mayReadNamespace(namespace);
    }
}
