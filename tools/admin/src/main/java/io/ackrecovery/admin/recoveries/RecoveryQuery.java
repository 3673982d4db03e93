package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.history.Partitions;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parameters of a request for a page of recoveries.
 *
 * @param after the page starts after this id
 * @param limit the maximum size of the page
 * @param phase null for all
 * @param text must be part of the id, topic, subscription, node or last cause; lower case, empty for all
 * @param topic with its partitions; empty for all
 * @param subscription empty for all
 * @param namespace TENANT/NAMESPACE; empty for all
 */
public record RecoveryQuery(
        String after,
        int limit,
        RecoveryPhase phase,
        String text,
        String topic,
        String subscription,
        String namespace,
        Scope scope) {
    private static final int DEFAULT_LIMIT = 100;
    private static final List<String> PARAMETERS =
            List.of("after", "limit", "phase", "query", "topic", "subscription", "namespace", "scope");

    private static final Set<RecoveryPhase> RETRYABLE = EnumSet.of(RecoveryPhase.STOPPED, RecoveryPhase.BACKING_OFF);

    /** The nodes to search. */
    enum Scope {
        /** Only the node that receives the request. */
        node,
        /** All nodes. */
        cluster
    }

    public static RecoveryQuery parse(Request request, int maxLimit) {
        request.allowParameters(PARAMETERS);
        return new RecoveryQuery(
                request.parameter("after"),
                limit(request.parameter("limit"), maxLimit),
                phase(request.parameter("phase")),
                request.parameter("query").toLowerCase(Locale.ROOT),
                topic(request.parameter("topic")),
                request.parameter("subscription"),
                request.parameter("namespace"),
                scope(request.parameter("scope")));
    }

    /** Selects the recoveries to retry: stopped ones unless another phase is given. */
    public RecoveryQuery toRetry() {
        if (phase != null && !RETRYABLE.contains(phase)) {
            throw new Refusal(400, "only recoveries in the phases stopped and backing_off can be retried");
        }
        RecoveryPhase retried = phase == null ? RecoveryPhase.STOPPED : phase;
        return new RecoveryQuery(after, limit, retried, text, topic, subscription, namespace, scope);
    }

    /** The text also matches the broker, which omits its id from its own recoveries. */
    RecoveryQuery onBroker(String id) {
        return id.toLowerCase(Locale.ROOT).contains(text)
                ? new RecoveryQuery(after, limit, phase, "", topic, subscription, namespace, scope)
                : this;
    }

    /** Completes short names as Pulsar does. */
    public static String topic(String value) {
        if (value.isEmpty() || value.contains("://")) {
            return value;
        }
        return "persistent://" + (value.contains("/") ? "" : "public/default/") + value;
    }

    private static int limit(String value, int max) {
        if (value.isEmpty()) {
            return Math.min(DEFAULT_LIMIT, max);
        }
        try {
            int limit = Integer.parseInt(value);
            if (limit >= 1 && limit <= max) {
                return limit;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of bounds.
        }
        throw new Refusal(400, "limit must be from 1 to ack-recovery.api.max-page-size = %d".formatted(max));
    }

    private static RecoveryPhase phase(String value) {
        if (value.isEmpty()) {
            return null;
        }
        return TermNames.parse(RecoveryPhase.class, value).orElseThrow(() -> {
            String known = Stream.of(RecoveryPhase.values()).map(TermNames::of).collect(Collectors.joining(", "));
            return new Refusal(400, "phase must be one of " + known);
        });
    }

    private static Scope scope(String value) {
        return switch (value) {
            case "", "node" -> Scope.node;
            case "cluster" -> Scope.cluster;
            default -> throw new Refusal(400, "scope must be one of node, cluster, brokers");
        };
    }

    boolean isFilter() {
        return phase != null || Stream.of(text, topic, subscription, namespace).anyMatch(filter -> !filter.isEmpty());
    }

    boolean matches(RecoveryView recovery) {
        return (phase == null || recovery.phase().equals(TermNames.of(phase)))
                && (namespace.isEmpty() || recovery.id().startsWith(namespace + "/"))
                && (subscription.isEmpty() || subscription.equals(recovery.subscription()))
                && (topic.isEmpty() || Partitions.covers(topic, recovery.topic()))
                && (text.isEmpty() || searched(recovery).contains(text));
    }

    private static String searched(RecoveryView recovery) {
        return Stream.of(
                        recovery.topic(), recovery.subscription(), recovery.id(), recovery.node(), recovery.lastCause())
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "))
                .toLowerCase(Locale.ROOT);
    }
}
