package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.pulsar.client.admin.PulsarAdminException;

/**
 * The command {@code skip --unavailable}, for a recovery that keeps retrying a ledger. As on the dashboard, the broker
 * decides whether that ledger may be skipped. Blocking.
 *
 * @param kind empty for any
 */
record SkipUnavailable(Recoveries recoveries, Output out, RecoveryFilter filter, Optional<String> kind) {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int MAX_POLLS = 240;
    private static final int CONFLICT = 409;

    void run(boolean confirmed) throws Exception {
        if (filter.isEmpty()) {
            throw refusal("Specify --topic, and --subscription or --kind");
        }
        skip(this::find, confirmed);
    }

    /** @param current returns the recovery before each request */
    void skip(Callable<JsonNode> current, boolean confirmed) throws Exception {
        JsonNode shown = null;
        String conflict = "";
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            JsonNode recovery = current.call();
            try {
                JsonNode preview = shown == null ? recoveries.finishedPreview(recovery) : recoveries.preview(recovery);
                if (shown == null) {
                    requireLedger(preview);
                    out.document(preview);
                    shown = preview;
                }
                if (!confirmed) {
                    new SkipText(out, recovery, preview).printPreview(recoveries.confirmation());
                    return;
                }
                if (!preview.path("id").equals(shown.path("id"))
                        || !preview.path("gap").equals(shown.path("gap"))) {
                    throw refusal(
                            "Nothing was skipped, because the recovery now fails at other data; diagnose its topic");
                }
                recoveries.skip(recovery, preview);
                new SkipText(out, recovery, shown).printResult(SkipResult.await(recoveries, recovery, shown));
                return;
            } catch (PulsarAdminException failed) {
                // A broker accepts a skip only between two attempts.
                if (failed.getStatusCode() != CONFLICT) {
                    throw failed;
                }
                conflict = String.valueOf(failed.getMessage());
            }
            Thread.sleep(INTERVAL.toMillis());
        }
        throw refusal("Nothing was skipped, because the broker has refused for a minute: " + conflict);
    }

    private static void requireLedger(JsonNode preview) throws PulsarAdminException {
        if (preview.at("/gap/where").asText().equals("snapshot")) {
            throw refusal(
                    "The topic waits for its snapshot, not for a ledger; use --snapshot instead of --unavailable");
        }
    }

    private JsonNode find() throws Exception {
        List<JsonNode> retrying = recoveries.find(filter, null).stream()
                .filter(each ->
                        kind.isEmpty() || kind.get().equals(each.path("kind").asText()))
                .filter(each -> !List.of("stopped", "recovered")
                        .contains(each.path("phase").asText()))
                .toList();
        recoveries.requireComplete("Nothing was skipped, because these brokers may have a recovery that matches:");
        if (retrying.size() > 1) {
            throw refusal(retrying.size()
                    + " unfinished recoveries match; select one with --topic, and --subscription or --kind");
        }
        if (retrying.isEmpty()) {
            throw refusal("Nothing was skipped: no recovery that matches is waiting for a ledger; diagnose its topic");
        }
        if (!retrying.get(0).path("skippable").asBoolean()) {
            throw refusal(
                    "Nothing was skipped: the cause of this recovery does not say that a ledger stays unavailable. That takes"
                            + " ten attempts by default, and never applies to a last ledger; see docs/storage.md#a-ledger-stays-unavailable");
        }
        return retrying.get(0);
    }
}
