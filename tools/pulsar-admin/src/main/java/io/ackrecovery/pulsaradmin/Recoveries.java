package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.Shell;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The recoveries of the brokers in the {@link Scope} of one command. */
final class Recoveries {

    private static final Duration MAX_PREVIEW_TIME = Duration.ofMinutes(10);

    private final PulsarAdmin admin;
    private final BrokerApi api;
    private final Scope.Wanted wanted;
    private Optional<Scope> resolved = Optional.empty();

    /** A recovery of the very topic that the command names. Only its broker matters then. */
    private Optional<JsonNode> atOwner = Optional.empty();

    /** Whether a recovery of that topic or of one of its partitions was found. */
    private boolean topicFound;

    Recoveries(PulsarAdmin admin, Scope.Wanted wanted) throws Exception {
        this.wanted = wanted;
        this.admin = admin;
        api = new BrokerApi(admin);
    }

    BrokerApi api() {
        return api;
    }

    /** @param phase null for any */
    List<JsonNode> find(RecoveryFilter filter, String phase) throws Exception {
        String parameters = filter.parameters() + (phase == null ? "" : "&phase=" + encode(phase));
        List<JsonNode> found = new ArrayList<>();
        scope().pages("recoveries", parameters, api::get)
                .forEach(page -> page.path("recoveries").forEach(found::add));
        if (scope().coversSeveral()) {
            found.sort(Comparator.comparing(recovery -> recovery.path("id").asText()));
        }
        found.stream()
                .filter(recovery -> recovery.path("topic").asText().equals(filter.topic()))
                .findFirst()
                .ifPresent(recovery -> atOwner = Optional.of(recovery));
        topicFound |= filter.topic() != null && !found.isEmpty();
        return found;
    }

    /** See {@link StoppedRecoveries}. */
    List<JsonNode> findStopped(RecoveryFilter filter, Optional<String> kind) throws Exception {
        return new StoppedRecoveries(admin, this, filter, kind).find();
    }

    Scope scope() throws Exception {
        if (resolved.isEmpty()) {
            resolved = Optional.of(Scope.resolve(api, wanted));
        }
        return resolved.get();
    }

    /**
     * Fails if a broker that has not answered may have recoveries that match. Without --all-brokers, a command that has
     * found its topic, and a change without a topic, only warn. The manual documents these exit codes.
     */
    void requireComplete(String consequence) throws Exception {
        boolean ownerHasAnswered = atOwner.isPresent() && !scope().misses(atOwner.get());
        if (!ownerHasAnswered && !scope().missing().isEmpty()) {
            if (!wanted.all() && (topicFound || !wanted.wide())) {
                scope().missing().forEach(reason -> Scope.printNote("The answer may be incomplete: " + reason));
                return;
            }
            List<String> lines = new ArrayList<>(List.of("The answer is incomplete. " + consequence));
            scope().missing().forEach(reason -> lines.add("  " + reason));
            lines.add("Repeat the command later, or limit it to one broker with --broker ID.");
            throw AckRecoveryCommands.refusal(lines.toArray(String[]::new));
        }
    }

    void requireComplete() throws Exception {
        requireComplete("The recoveries of these brokers are missing:");
    }

    /** The options that confirm a preview. Behind a proxy, --yes alone could skip on another broker. */
    String confirmation() throws Exception {
        return scope().named()
                        .filter(any -> wanted.broker().isEmpty())
                        .map(id -> "--broker " + Shell.word(id) + " ")
                        .orElse("")
                + "--yes";
    }

    /** The recovery with its gaps. */
    JsonNode details(JsonNode recovery) throws Exception {
        JsonNode details = api.get(path(recovery, ""));
        if (recovery.has("node") && details instanceof ObjectNode fields) {
            fields.set("node", recovery.get("node"));
        }
        return details;
    }

    /** Retries stopped recoveries. Returns the result of each request. */
    List<JsonNode> retry(RecoveryFilter filter) throws Exception {
        if (filter.topic() != null
                && (scope().coversSeveral() || !scope().missing().isEmpty())) {
            // Finds the owner while the topic is loaded; a retry closes it.
            find(filter, null);
        }
        return scope().pages("recoveries/retry", filter.parameters(), path -> api.post(path, ""));
    }

    JsonNode preview(JsonNode recovery) throws Exception {
        return api.get(path(recovery, "/preview"));
    }

    /** Repeats the request while the broker is reading the log. Returns the last answer if that is refused or takes too long. */
    JsonNode finishedPreview(JsonNode recovery) throws Exception {
        JsonNode preview = preview(recovery);
        long end = System.nanoTime() + MAX_PREVIEW_TIME.toNanos();
        if (preview.path("reading").asBoolean()) {
            Scope.printNote("The broker is reading the log for the preview.");
        }
        while (preview.path("reading").asBoolean() && System.nanoTime() - end < 0) {
            try {
                preview = preview(recovery);
            } catch (PulsarAdminException refused) {
                break;
            }
        }
        return preview;
    }

    void skip(JsonNode recovery, JsonNode preview) throws Exception {
        api.post(path(recovery, "/skip"), "{\"preview\":" + preview.get("preview") + "}");
    }

    private String path(JsonNode recovery, String command) throws Exception {
        return scope().path(recovery, command);
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
