package io.ackrecovery.admin.brokers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.supervisor.policy.Causes;
import java.net.ConnectException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * The answer of one broker, or why there is none: 502 if it cannot be asked, and 504 if it is too slow.
 *
 * @param bytes the size of the answer as it was received
 */
record Reply(Answer answer, int bytes) {

    private static final int UNUSABLE = 502;
    private static final int TOO_SLOW = 504;

    static Reply of(String broker, BrokerLink.Response response) {
        int status = response.status();
        JsonNode body = Json.read(response.body(), JsonNode.class).orElseGet(MissingNode::getInstance);
        if (status / 100 == 2 && body.isObject()) {
            return new Reply(new Answer(status, body, Map.of(), ""), response.bytes());
        }
        Optional<String> error = Optional.ofNullable(body.path("error").textValue());
        if (error.isEmpty() && body.hasNonNull("reason") && status != 401 && status != 404) {
            // Pulsar's format, in which a broker interceptor rejects a request.
            return unusable(
                    broker,
                    "answered with HTTP " + status + ": " + body.get("reason").asText());
        }
        if (status == 401 || status == 403) {
            // Passing this status on would blame the credentials of the caller.
            return unusable(
                    broker,
                    "refuses the forwarding broker: " + error.orElse("HTTP " + status)
                            + "; check brokerClientAuthenticationParameters and superUserRoles, or ask that broker directly");
        }
        if (error.isEmpty() || status < 400) {
            return unusable(
                    broker,
                    status == 404 ? "does not have the plug-in and its servlet" : "answered with HTTP " + status);
        }
        if (error.equals(Answer.NO_SUCH_PATH.error())) {
            return unusable(broker, "runs an earlier version of the plug-in; upgrade it, or ask it directly");
        }
        return status == Forwarding.MISDIRECTED
                ? unusable(broker, "cannot be asked: " + error.get())
                : new Reply(Answer.error(status, error.get()), 0);
    }

    static Reply failed(String broker, boolean isCommand, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof Refusal refusal) {
            return new Reply(refusal.answer(), 0);
        }
        String unknown =
                isCommand && !(cause instanceof ConnectException) ? "; the command may have been carried out" : "";
        return cause instanceof TimeoutException
                ? new Reply(
                        Answer.error(
                                TOO_SLOW,
                                "broker " + broker + " did not answer within ackRecoveryGatherTimeout" + unknown),
                        0)
                : unusable(broker, "did not answer: " + Causes.text(cause) + unknown);
    }

    static Reply unusable(String broker, String predicate) {
        return new Reply(Answer.error(UNUSABLE, "broker " + broker + " " + predicate), 0);
    }

    /** A sentence that names the broker; empty after a success. */
    Optional<String> problem(String broker) {

        return answer.error()
                .map(error -> error.startsWith("broker " + broker) ? error : "broker " + broker + ": " + error);
    }

    JsonNode json() {
        return answer.body() instanceof JsonNode parsed ? parsed : Json.tree(answer.body());
    }
}
