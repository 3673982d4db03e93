package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.messages.MessageKeys;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Endpoints with which one broker ends transactions on all.
 *
 * @param brokers empty outside a broker
 */
public record EndRequests(HangingRequests hanging, Optional<Brokers> brokers) {

    public CompletionStage<Answer> start(Request request) {
        request.allowParameters(List.of());
        EndCommand command = EndCommand.parse(request.body());
        return MessageKeys.forCaller(
                request.caller(),
                hanging.here()
                        .start(command, request.caller().name(), brokers.orElseThrow())
                        .thenApply(report -> Answer.ok(report).withNote(note(command))));
    }

    public CompletionStage<Answer> progress(Request request, String id) {
        request.allowParameters(List.of());
        return MessageKeys.forCaller(
                request.caller(), hanging.here().progress(id).thenApply(Answer::ok));
    }

    private static String note(EndCommand command) {
        return (command.confirmed() ? "confirmed" : "preview")
                + (command.acceptLoss() ? ", accepting loss" : "")
                + (command.decision() == null ? "" : ", " + command.decision())
                + ": " + (command.allDecided() ? "all decided" : String.join(" ", command.transactions()));
    }
}
