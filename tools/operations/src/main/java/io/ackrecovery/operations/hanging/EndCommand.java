package io.ackrecovery.operations.hanging;

import io.ackrecovery.operations.text.Shell;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.stream.Collectors;

/** The command that ends a hanging transaction, in ASCII and ready to be pasted into a shell. */
public final class EndCommand {

    static final String YES = " --yes";

    private EndCommand() {}

    /**
     * @param topics the full names of the topics in which, or in whose subscriptions, it is open
     * @param giveUp whether the coordinator must end it without the topics that were deleted
     */
    public static String of(TxnId transaction, Decision decision, Collection<String> topics, boolean giveUp) {
        return preview(transaction, decision, topics, giveUp, false) + YES;
    }

    static String preview(
            TxnId transaction, Decision decision, Collection<String> topics, boolean giveUp, boolean search) {
        String names =
                topics.stream().distinct().sorted().map(EndCommand::encoded).collect(Collectors.joining(","));
        // Without --topics, --give-up, --search and --yes, a transaction in doubt ends at once instead of being shown.
        boolean hasNoOtherOption = names.isEmpty() && !giveUp;
        return "pulsar-admin ack-recovery end-transaction --transaction " + Shell.word(transaction.toString())
                + (names.isEmpty() ? "" : " --topics " + names)
                + " --" + decision
                + (giveUp ? " --give-up" : "")
                + (search || hasNoOtherOption ? " --search" : "");
    }

    /** An option of a custom command cannot be repeated, and a name may contain a comma. */
    private static String encoded(String topic) {
        return URLEncoder.encode(topic, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%3A", ":")
                .replace("%2F", "/");
    }
}
