package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** Prints cautions where no step has them. Their words come only from the broker. */
final class Cautions {

    /** For a broker that has not said which cautions hold after a step, such as one without the tools for hanging transactions. */
    static final String NOT_KNOWN =
            "This broker does not say what to avoid now. Start no client with transactions before you have read docs/hanging.md.";

    private Cautions() {}

    /** What holds while a coordinator has transactions in doubt, and after their end. */
    private static List<String> ofDoubts(BrokerApi api) throws Exception {
        try {
            return new RulingText(api.ruling(Set.of("in_doubt"))).lasting(RulingText.COMMIT);
        } catch (PulsarAdminException noRuling) {
            // The commands for transactions in doubt also work on a broker without the tools for hanging ones.
            return List.of(NOT_KNOWN);
        }
    }

    /** These hold before any command is run, so the list of the transactions in doubt has them. */
    static void printForDoubts(BrokerApi api, List<JsonNode> recoveries, Output out) throws Exception {
        if (!out.json() && recoveries.stream().anyMatch(Cautions::isCoordinatorInDoubt)) {
            ofDoubts(api).stream().distinct().forEach(out::note);
        }
    }

    private static boolean isCoordinatorInDoubt(JsonNode recovery) {
        return recovery.path("kind").asText().equals("transaction_coordinator")
                && !recovery.path("inDoubt").isEmpty();
    }

    /** Ends a list of transactions, which can have pushed their explanation off the screen. */
    static void remind(Output out, List<Paragraph> explanation) {
        out.note("");
        if (explanation.stream().anyMatch(Paragraph::isCaution)) {
            out.note("  Before you end any of these transactions, read the cautions above them.");
        }
    }
}
