package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.text.Shell;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The part of {@link Advice} that the command {@code repair} prints. */
public final class RepairAdvice {

    public static final String LOST_MESSAGES =
            "The lost messages stay lost, even if the bookies return. A compacted ledger keeps its copies of them."
                    + " Seeks by time, expiry, peeks and offloads can fail until retention removes the lost messages."
                    + " Deduplication can drop a lost message that is sent again with its old sequence id.";

    public static final String LOST_KEYS =
            "Keys that only the lost entries of a compacted ledger had are lost. Its readable entries are kept."
                    + " An older value or a deleted key can come back.";

    public static final String LOST_ACKNOWLEDGEMENTS =
            "Acknowledged messages can come again, because some acknowledgements are lost.";

    public static final String LOST_TRANSACTIONS = "Transactions can be in doubt. They stay open until you end them.";

    public static final String LOST_SNAPSHOTS =
            "Some topics load more slowly once. Each is read from an older snapshot, or whole."
                    + " A transaction whose marker is lost is then in doubt.";

    public static final String LOST_SEGMENTS =
            "All segments of snapshots in a namespace are deleted if one is lost. Snapshots without segments are kept.";

    public static final String LOST_SCHEMAS =
            "Lost versions of schemas are dropped. Do not read a schema before the repair: Pulsar can then delete"
                    + " all its versions. Afterwards, restore them before you start a producer: docs/repair.md#schemas.";

    public static final String LOST_POLICIES =
            "Topic policies may be lost. A topic then gets its older policies, or those of the namespace."
                    + " An older retention or TTL of the topic can delete messages.";

    public static final String STOP_FUNCTIONS_WORKER =
            "Restart the brokers with functionsWorkerEnabled=false, because the worker uses a damaged namespace."
                    + " Turn it on again after the repair.";

    private static final String COMPACTED = "docs/repair.md#compacted-topics";
    private static final String KEEP = "keep";
    private static final String REPEAT = "Then repeat the repair.";

    private RepairAdvice() {}

    /** The repair does not examine whether a running bookie is empty, or only has read errors. */
    public static String mayBeCut(Collection<?> runningBookies) {
        return "These named bookies are running: "
                + listed(runningBookies.stream().map(Object::toString).sorted().toList())
                + ". If one has come back with an empty disk, more topics than these may have lost messages,"
                + " because ledgers that were open may have been cut.";
    }

    public static String forWaitingNamespace(String namespace) {
        return "Namespace " + namespace + " waits for the step that is left to you."
                + " Until then, its snapshots are not repaired, and its topics are neither loaded nor checked.";
    }

    private static String listed(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    public static Step forPolicies(String namespace) {
        return new Step(
                "Let namespace " + namespace + " keep all messages, because topic policies may be lost."
                        + " Until then, the repair loads none of its topics. Note its retention and TTL first.",
                List.of(
                        REPEAT,
                        "It keeps the readable policies.",
                        "Set the lost policies again before you restore the retention and TTL."),
                AdminCommands.onTopic("namespaces set-retention --size -1 --time -1", namespace) + " && "
                        + AdminCommands.onTopic("namespaces set-message-ttl --messageTTL 0", namespace));
    }

    public static Step forLoadManager(String topic) {
        return new Step(
                "Restart all brokers with the modular load manager, and delete " + topic
                        + ". It only records which broker owns a bundle.",
                List.of(REPEAT, "Afterwards you can switch back: docs/repair.md#if-no-broker-starts."),
                AdminCommands.onTopic("topics delete --force", topic));
    }

    public static Step forEarlierLoad(List<Long> coordinators) {
        return Step.of("Check the transactions that were open at the loss against the application's records."
                + " The coordinators " + coordinators + " have already loaded after a loss of records."
                + " Pulsar may have aborted a part of a forgotten transaction since then.");
    }

    public static Step forHeldBack(String topic) {
        return Step.of("The readers of " + topic + " are not checked beyond an open transaction."
                + " End that transaction. Then repeat the repair to check them.");
    }

    public static Step forUnusedCompacted(String topic, boolean usesOne, List<?> ledgers) {
        return Step.of("Check the keys of " + topic + ". It uses " + (usesOne ? "a newer" : "no")
                + " compacted ledger, but these have its name: " + listed(ledgers) + "."
                + " That is normal after a crash or a truncation, or with a second Pulsar cluster."
                + " After a load on emptied bookies, keys can be missing: " + COMPACTED + ".");
    }

    public static Step toChooseCompacted(String topic, List<?> ledgers) {
        return Step.of("Choose the compacted ledger of " + topic
                + ", and repeat the repair with --compacted TOPIC=LEDGER, first as a preview. Candidates: "
                + listed(ledgers) + "."
                + " Take the one with the highest last message, unless it is from before a truncation or deletion,"
                + " or from another Pulsar cluster. If it has lost entries, another one may keep more keys."
                + " With TOPIC=none, keys whose messages the topic no longer has are lost."
                + " Keep its clients stopped: on emptied bookies, a load goes on without the compacted keys."
                + " See " + COMPACTED + ".");
    }

    public static Step forIgnoredChoice(String topic, long used) {
        return Step.of(
                "--compacted has no effect on " + topic + ", which already uses the compacted ledger " + used + ".");
    }

    public static Step forDamagedCompaction(String topic) {
        return new Step(
                "This step loses the keys of " + topic + " whose messages are lost or no longer retained."
                        + " After the repair, delete its compaction, so that compacted readers read the topic itself.",
                List.of(
                        REPEAT,
                        "Compact the topic before you delete the subscription " + KEEP
                                + ", which retains its messages: " + COMPACTED + "."),
                AdminCommands.onCursor("topics create-subscription", topic, KEEP, "--messageId earliest") + " && "
                        // Pulsar 4.0 keeps the subscription while it remembers a failed compaction.
                        + AdminCommands.onTopic("topics unload", topic) + " && "
                        + AdminCommands.onTopic("topics unsubscribe --subscription __compaction", topic));
    }

    public static Step forUnchecked(String topic, String reason) {
        return Step.of("The readers of " + topic + " are not checked: " + reason + ". Watch its consumers.");
    }

    public static Step forSchema(String topic) {
        return Step.of(
                "Restore the schema of " + topic
                        + " before you start a client. Until then, messages of a lost version can be read wrongly: docs/repair.md#schemas.");
    }

    public static Step forReplicated(String topic) {
        return Step.of(
                "The repair moves no subscription of " + topic
                        + ". Another Pulsar cluster may still have the lost messages. Diagnose the topic when its consumers stand still.",
                AdminCommands.onTopic("ack-recovery diagnose", topic));
    }

    public static Step toCopyTheRest(Collection<String> bookies, boolean isAllRepaired) {
        return new Step(
                BookieAdvice.AFTER_REPAIR,
                isAllRepaired ? List.of() : List.of("Repair all namespaces first."),
                BookieAdvice.RECOVER + Shell.list(bookies));
    }
}
