package io.ackrecovery.admin.brokers;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A broker's connection to the other brokers. Thread-safe; no method blocks, and {@link Brokers} limits waits. */
public interface BrokerLink {

    /** An HTTP response with its size in bytes. */
    record Response(int status, String body, int bytes) {}

    GatherSettings settings();

    /** The id of this broker. */
    String self();

    Checks checks();

    /** Whether a role can read only the topics for which it is authorized. */
    default boolean authorizesReads() {
        return checks() == Checks.AUTHORIZATION;
    }

    /** Whether only nodes with a certificate can join the cluster. */
    boolean hasClusterTls();

    /** The ids of the brokers in Pulsar's list. */
    CompletionStage<List<String>> running();

    /** The id of the broker that owns this topic or partition; empty if none does. Assigns and loads nothing. */
    CompletionStage<Optional<String>> owner(String topic);

    /**
     * Sends a request with this broker's credentials, and follows no redirect. Fails if the broker is not in Pulsar's
     * list, or if the body exceeds {@link GatherSettings#maxAnswerBytes}. Cancelling the future ends the request.
     *
     * @param target the encoded path and parameters, from {@code /api/v1} on
     */
    CompletableFuture<Response> send(String broker, String method, String target, byte[] body);
}
