package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What {@code end-transaction} or the dashboard asks one broker to do on all, as JSON; openapi.json explains the fields. */
public record EndCommand(
        List<String> transactions,
        boolean allDecided,
        @Nullable String decision,
        List<String> topics,
        boolean giveUp,
        boolean search,
        boolean acceptLoss,
        boolean loadCoordinator,
        boolean confirmed,
        @Nullable String agreement) {

    public EndCommand {
        transactions = List.copyOf(Objects.requireNonNullElse(transactions, List.of()));
        topics = List.copyOf(Objects.requireNonNullElse(topics, List.of()));
    }

    /** Throws a {@link Refusal} if the body is malformed, or its fields contradict each other. */
    static EndCommand parse(byte[] body) {
        EndCommand command = Json.body(body, EndCommand.class);
        if (command.allDecided != command.transactions.isEmpty()) {
            throw new Refusal(400, "give either transactions or allDecided");
        }
        if (command.allDecided && (command.decision != null || command.acceptLoss || !command.topics.isEmpty())) {
            throw new Refusal(400, "allDecided follows the evidence, so omit decision, topics and acceptLoss");
        }
        boolean needsDecision = !command.allDecided && (command.confirmed || command.loadCoordinator);
        if (needsDecision || command.decision != null) {
            HangingRequests.isCommit(command.decision);
        }
        return command;
    }
}
