package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A request from one node to another, as JSON. Unknown fields are ignored.
 *
 * @param id the recovery; null for a page
 * @param subject the preview that a skip refers to, or the transaction that a commit or abort ends; otherwise null
 * @param after the page starts after this id
 * @param limit the maximum size of the page
 * @param from the client that sent the HTTP request, for the audit log; null if it is not a command
 */
public record RecoveryRequest(Type type, String id, String subject, String after, int limit, String from) {
    public enum Type {
        page,
        find,
        preview,
        retry,
        skip,
        close,
        commit,
        abort;

        boolean isCommand() {
            return this != page && this != find && this != preview;
        }
    }

    public RecoveryRequest {
        if (type == null || type != Type.page && id == null) {
            throw new IllegalArgumentException("type or id is missing");
        }
        after = after == null ? "" : after;
    }

    /** Adds the node that forwards the request, for the audit log. */
    RecoveryRequest via(String node) {
        return from == null ? this : new RecoveryRequest(type, id, subject, after, limit, from + node);
    }

    static RecoveryRequest page(String after, int limit) {
        return new RecoveryRequest(Type.page, null, null, after, limit, null);
    }

    static RecoveryRequest of(Type type, String id, String from) {
        return new RecoveryRequest(type, id, null, null, 0, from);
    }

    static RecoveryRequest about(String subject, Type type, String id, String from) {
        return new RecoveryRequest(type, id, subject, null, 0, from);
    }

    /** The reply to a request for one recovery: the same status and body as over HTTP. */
    record Reply(int status, JsonNode body) {

        static Reply of(Answer answer) {
            return new Reply(answer.status(), Json.tree(answer.body()));
        }

        /** The answer to the HTTP client. */
        Answer toAnswer(String node) {
            if (status >= 400) {
                return Answer.error(status, body.path("error").asText() + " (from node " + node + ")");
            }
            return status == 202
                    ? Answer.accepted(
                            node, Json.read(body.path("times"), TimesView.class).orElse(null))
                    : Answer.ok(Json.with(body, "node", node));
        }
    }
}
