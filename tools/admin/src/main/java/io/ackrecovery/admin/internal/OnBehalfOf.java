package io.ackrecovery.admin.internal;

import io.ackrecovery.admin.recoveries.Caller;
import java.util.concurrent.CompletionStage;

/**
 * This broker as a caller, while it answers a client that may read only some topics. It may read everything, as it does
 * in other brokers. So its answers must be reduced to the rights of the client before they leave.
 */
public record OnBehalfOf(Caller client) implements Caller {

    @Override
    public String name() {
        return client.name();
    }

    @Override
    public CompletionStage<Void> require(Need need) {
        return client.require(need);
    }

    @Override
    public CompletionStage<Boolean> mayConsume(String topic) {
        return client.mayConsume(topic);
    }
}
