package io.ackrecovery.admin.recoveries;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The client that sent a request, and what it may do. */
public interface Caller {

    /** What a path requires of its callers. */
    enum Need {
        /** Health checks, the files of the dashboard and the description of the API. */
        NOTHING,
        READ,
        COMMAND
    }

    /** For the audit log: the address, and the role if it is known. */
    String name();

    /** Fails with a {@link Refusal} if the caller may not do this. Must not block. */
    CompletionStage<Void> require(Need need);

    /** Whether a caller that may {@link Need#READ} sees everything, not only some topics. Must not block. */
    default CompletionStage<Boolean> mayReadAll() {
        return CompletableFuture.completedStage(true);
    }

    /**
     * Whether it sees this topic, which has a short or full name. The topic of a coordinator needs {@link #mayReadAll}, as
     * does its namespace. Must not block.
     */
    default CompletionStage<Boolean> mayReadTopic(String topic) {
        return mayReadAll();
    }

    /** Whether it may consume from this topic, and so see the keys of its messages. Must not block. */
    default CompletionStage<Boolean> mayConsume(String topic) {
        return CompletableFuture.completedStage(false);
    }

    /** Whether it may list the topics of TENANT/NAMESPACE. Must not block. */
    default CompletionStage<Boolean> mayReadNamespace(String namespace) {
        return mayReadAll();
    }
}
