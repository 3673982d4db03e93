package io.ackrecovery.operations.text;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The commands that end a hanging transaction, in ASCII and ready to be pasted into a shell.
 *
 * @param decisions "commit" or "abort"; one for each command
 * @param topics the full names of the topics in which, or in whose subscriptions, it is open
 * @param giveUp whether the coordinator must end it without the topics that are deleted or terminated
 * @param confirmed false if the commands are only previews
 */
public record EndCommands(
        String transaction, List<String> decisions, List<String> topics, boolean giveUp, boolean confirmed) {

    public static final String ALL_DECIDED = "pulsar-admin ack-recovery end-transaction --all-decided";

    public EndCommands {
        decisions = List.copyOf(decisions);
        topics = topics.stream().distinct().sorted().toList();
    }

    public List<String> commands() {
        return decisions.stream().map(this::command).toList();
    }

    public List<String> previews() {
        return decisions.stream().map(this::preview).toList();
    }

    public String command(String decision) {
        return preview(decision) + (confirmed ? " --yes" : "");
    }

    private String preview(String decision) {
        String names = topics.stream().map(EndCommands::encoded).collect(Collectors.joining(","));
        return "pulsar-admin ack-recovery end-transaction --transaction " + Shell.word(transaction)
                + (names.isEmpty() ? "" : " --topics " + names)
                + " --" + decision
                + (giveUp ? " --give-up" : "");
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
