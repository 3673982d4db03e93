package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answer to a request.
 *
 * @param body serialized as JSON, unless the transport knows its type
 * @param note appears in the audit log only; may be empty
 */
public record Answer(int status, Object body, Map<String, String> headers, String note) {

    /** The answer if the supervisor is too slow. */
    public static final Answer TIMED_OUT =
            error(503, "the supervisor did not answer within ack-recovery.api.answer-timeout; try again later");

    /** Other brokers and pulsar-admin recognize a route that this release lacks by this text. */
    public static final Answer NO_SUCH_PATH = error(404, "no such path");

    private static final Logger LOG = LoggerFactory.getLogger(Answer.class);
    private static final int ACCEPTED = 202;

    private Answer(int status, Object body) {
        this(status, body, Map.of(), "");
    }

    /** The body of every error. */
    record Failure(String error) {}

    /**
     * The body of health checks and accepted commands.
     *
     * @param node the other node that carries out the command; null for this node
     * @param times those of the gap that a skip leaves out; otherwise null
     */
    record State(
            String status,
            @JsonInclude(JsonInclude.Include.NON_NULL) String node,
            @JsonInclude(JsonInclude.Include.NON_NULL) TimesView times) {}

    public static Answer ok(Object body) {
        return new Answer(200, body);
    }

    public static Answer state(String state) {
        return new Answer(200, new State(state, null, null));
    }

    /** This node will carry out the command. */
    static Answer accepted() {
        return accepted(null, null);
    }

    /** The parameters are those of {@link State}. */
    static Answer accepted(String node, TimesView times) {
        return new Answer(ACCEPTED, new State("accepted", node, times));
    }

    public static Answer error(int status, String error) {
        return new Answer(status, new Failure(error));
    }

    /**
     * The answer to a request that has failed. Logs unexpected failures.
     *
     * @param request its name, for the log
     */
    public static Answer failed(String request, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (cause instanceof Refusal refusal) {
            return refusal.answer();
        }
        if (cause instanceof TimeoutException) {
            return TIMED_OUT;
        }
        LOG.warn("HTTP: {} failed: {}", request, Causes.text(cause));
        LOG.debug("HTTP: {} failed", request, cause);
        return error(500, "unexpected failure; see the log of this node");
    }

    public Answer with(String header, String value) {
        return new Answer(status, body, Map.of(header, value), note);
    }

    public Answer withNote(String text) {
        return new Answer(status, body, headers, text);
    }

    boolean isAccepted() {
        return status == ACCEPTED;
    }

    /** Why the request has failed; empty if it has not. */
    public Optional<String> error() {
        return body instanceof Failure failure ? Optional.of(failure.error()) : Optional.empty();
    }

    /** A short description for the audit log. */
    public String text() {
        String text = error().map(error -> status + " " + error).orElse(Integer.toString(status));
        if (body instanceof State state && state.node() != null) {
            text += " by node " + state.node();
        }
        return note.isEmpty() ? text : text + ", " + note;
    }
}
