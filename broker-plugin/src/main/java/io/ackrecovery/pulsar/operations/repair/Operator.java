package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.CommandAudit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The superuser who started a repair. Authorization is checked once, for the HTTP request that starts it. */
record Operator(String name) implements Caller {

    @Override
    public CompletionStage<Void> require(Caller.Need need) {
        return CompletableFuture.completedStage(null);
    }

    /** Writes a change to the audit log. */
    void did(Object subject, String change) {
        CommandAudit.command("repair", subject.toString(), name, new Answer(200, "", Map.of(), change));
    }
}
