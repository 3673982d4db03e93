package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;

/**
 * Finds the recoveries that a skip refers to. A broker only has those of loaded topics, so this may load the topic and
 * wait for its replays. Blocking.
 *
 * @param kind empty for any
 */
record StoppedRecoveries(PulsarAdmin admin, Recoveries recoveries, RecoveryFilter filter, Optional<String> kind) {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int MAX_POLLS = 240;

    /** A broker begins its recoveries shortly after it reports the topic as loaded. */
    private static final int QUIET_POLLS = 20;

    private static final String OF_TOPIC = "transaction_buffer";

    /** All brokers have answered, and none has a recovery that a skip would continue. */
    static final class NoneStopped extends PulsarAdminException {
        private static final long serialVersionUID = 1L;

        /** Whether the command also names the messages of a topic. */
        final boolean namesTopic;

        NoneStopped(String reason, boolean namesTopic) {
            super(Output.escaped(reason), null, "", 0);
            this.namesTopic = namesTopic;
        }
    }

    /** Returns at least one. */
    List<JsonNode> find() throws Exception {
        List<JsonNode> stopped = matching(recoveries.find(filter, "stopped"));
        if (stopped.isEmpty() && filter.topic() == null) {
            stopped = matching(recoveries.find(filter, "backing_off")).stream()
                    .filter(StoppedRecoveries::retriesMissingObject)
                    .toList();
        }
        List<JsonNode> loadedBefore = List.of();
        if (stopped.isEmpty() && filter.topic() != null) {
            loadedBefore = matching(recoveries.find(filter, null));
            stopped = isCoordinator()
                    ? loadedBefore.stream()
                            .filter(StoppedRecoveries::retriesMissingObject)
                            .toList()
                    : load();
        }
        if (stopped.isEmpty() && !recoveries.scope().missing().isEmpty()) {
            // The owner may have answered, with recoveries in other phases.
            recoveries.find(filter, null);
        }
        recoveries.requireComplete("Nothing was skipped, because these brokers may have a recovery that matches:");

        if (stopped.isEmpty()) {
            throw new NoneStopped(
                    "No stopped recovery matches. " + whyNotStopped(loadedBefore) + owner(),
                    filter.topic() != null
                            && filter.subscription() == null
                            && !isCoordinator()
                            && kind.orElse(OF_TOPIC).equals(OF_TOPIC));
        }
        return stopped;
    }

    /** @param loadedBefore the recoveries that matched before this command could load their topic */
    private String whyNotStopped(List<JsonNode> loadedBefore) {
        if (loadedBefore.isEmpty() && isCoordinator()) {
            return "The coordinator is not loaded; it loads when a client with transactions connects";
        }
        if (loadedBefore.isEmpty() && filter.topic() != null) {
            return "No recovery of this topic that matches has stopped at lost data; diagnose the topic";
        }
        if (loadedBefore.stream().anyMatch(each -> !isIn("recovered", each))) {
            return "The recovery is still running, perhaps after an earlier skip; diagnose its topic. For a ledger that stays unavailable, add --unavailable";
        }
        return (loadedBefore.stream().anyMatch(each -> each.path("gapCount").asInt() > 0)
                        ? "Its loss is already skipped"
                        : "A loaded log had no loss at its last load")
                + ". Only if data was lost since then, unload "
                + (isCoordinator() ? "the namespace pulsar/system" : "its topic") + " first";
    }

    private boolean isCoordinator() {
        return filter.topic() != null
                && filter.topic().startsWith("persistent://pulsar/system/transaction_coordinator_assign");
    }

    private List<JsonNode> load() throws Exception {
        // Loads the topic or its partitions, and creates none.
        CompletableFuture<List<String>> loaded = admin.topics().getSubscriptionsAsync(filter.topic());
        int quiet = 0;
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            Thread.sleep(INTERVAL.toMillis());
            List<JsonNode> found = matching(recoveries.find(filter, null));
            List<JsonNode> stopped =
                    found.stream().filter(StoppedRecoveries::standsAtLoss).toList();
            if (found.isEmpty() && loaded.isDone()) {
                requireSubscription(loaded);
            }
            boolean ended = found.stream().allMatch(recovery -> standsAtLoss(recovery) || isIn("recovered", recovery));
            quiet = ended && loaded.isDone() ? quiet + 1 : 0;
            if (quiet >= QUIET_POLLS || (ended && found.stream().anyMatch(this::isTheOnlyPossible))) {
                return stopped;
            }
        }
        recoveries.requireComplete();
        throw AckRecoveryCommands.refusal("Topic " + filter.topic()
                + " is still being recovered; see 'ack-recovery status'. For a ledger that stays unavailable,"
                + " add --unavailable");
    }

    private void requireSubscription(CompletableFuture<List<String>> loaded) throws Exception {
        try {
            List<String> subscriptions = loaded.get();
            if (filter.subscription() != null && !subscriptions.contains(filter.subscription())) {
                throw AckRecoveryCommands.refusal(
                        "Topic " + filter.topic() + " has no subscription " + filter.subscription());
            }
        } catch (ExecutionException e) {
            recoveries.requireComplete();
            throw AckRecoveryCommands.refusal(
                    "Cannot load topic " + filter.topic() + ": "
                            + withoutStackTrace(Objects.requireNonNullElse(e.getCause(), e)),
                    "A skip needs a topic that loads. Run diagnose for this topic first.");
        }
    }

    private static String withoutStackTrace(Throwable failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("(?s)Stacktrace:.*", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private boolean isTheOnlyPossible(JsonNode recovery) {
        return recovery.path("topic").asText().equals(filter.topic())
                && (filter.subscription() != null || (kind.isPresent() && !recovery.has("subscription")));
    }

    private String owner() throws Exception {
        Optional<String> only = recoveries.scope().named();
        if (only.isPresent()) {
            return ". Only broker " + only.get() + " was examined; --all-brokers covers the others";
        }
        if (filter.topic() == null || recoveries.scope().coversSeveral()) {
            return "";
        }
        try {
            return ". The owner of the topic is " + admin.lookups().lookupTopic(filter.topic());
        } catch (PulsarAdminException unknown) {
            return "";
        }
    }

    private List<JsonNode> matching(List<JsonNode> found) {
        return found.stream()
                .filter(recovery -> kind.isEmpty()
                        || kind.get().equals(recovery.path("kind").asText()))
                .toList();
    }

    private static boolean standsAtLoss(JsonNode recovery) {
        return isIn("stopped", recovery) || retriesMissingObject(recovery);
    }

    /** Such a recovery never stops, because the object may return. A skip passes it like any lost ledger. */
    static boolean retriesMissingObject(JsonNode recovery) {
        // During an attempt, the last cause may be an object that was skipped or has returned.
        return isIn("backing_off", recovery)
                && recovery.path("skippable").asBoolean()
                && recovery.path("lastCause").asText().startsWith("ObjectMissing:");
    }

    private static boolean isIn(String phase, JsonNode recovery) {
        return recovery.path("phase").asText().equals(phase);
    }
}
