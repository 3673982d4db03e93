package io.ackrecovery.store.internal;

import io.ackrecovery.store.hanging.AdminCommands;
import io.ackrecovery.store.internal.Advice.Step;
import java.util.Collection;
import java.util.List;

/** The part of {@link Advice} that the command {@code repair} prints. */
public final class RepairAdvice {

    public static final String LOST_MESSAGES = "The lost messages stay LOST, even if the bookies return.";

    public static final String LOST_ACKNOWLEDGEMENTS =
            "Acknowledged messages can COME AGAIN where a subscription has lost entries, or a topic a cursor.";

    public static final String LOST_TRANSACTIONS =
            "Transactions can be in doubt or forgotten. End them before you start the"
                    + " clients, because Pulsar aborts a forgotten one when a later one ends. New ids are at least 2^32 higher,"
                    + " so no client may fail over to another Pulsar cluster within a transaction.";

    public static final String LOST_SNAPSHOTS =
            "The readable snapshots of those namespaces are discarded too. Each of their topics"
                    + " is read whole before it delivers, and a transaction whose marker is lost is then in doubt.";

    public static final String LOST_SCHEMAS =
            "The next producer defines a deleted schema. Start one with the first version before the consumers.";

    public static final String LOST_POLICIES =
            "Topic policies may be lost. Their topics then get the retention and TTL of the"
                    + " namespace, which can DELETE messages: check those first.";

    private static final String REPEAT = "Then repeat the repair.";

    private RepairAdvice() {}

    public static Step forPolicies(String systemTopic) {
        return new Step(
                "No topic of the namespace loads while " + systemTopic
                        + " lacks entries. If you can set its topic policies again, empty it.",
                List.of(
                        "ALL of them are lost, so first give the namespace a retention and TTL that suit every topic.",
                        REPEAT),
                // To delete the topic, Pulsar would need the policies.
                AdminCommands.onTopic("topics truncate", systemTopic) + " && "
                        + AdminCommands.onTopic("topics unload", systemTopic));
    }

    public static Step forCompaction(String topic) {
        return new Step(
                "The compacted ledger of " + topic
                        + " has lost entries, at which its readers stop. If you can do without it, delete it.",
                List.of("The keys that the topic no longer retains are LOST, also those that can still be read."),
                AdminCommands.onTopic("topics unsubscribe --subscription __compaction", topic));
    }

    public static Step forSchema(String topic) {
        return new Step(
                "Some versions of the schema of " + topic
                        + " are lost, so clients with a schema fail. Save the others with"
                        + " 'schemas get --version N', delete the schema, and upload all versions in their order.",
                List.of(),
                AdminCommands.onTopic("schemas delete --force", topic));
    }

    public static Step forReplicated(String topic) {
        return new Step(
                "Another Pulsar cluster may still have the lost messages of " + topic
                        + ", so its subscriptions are not moved." + " When their consumers stand still, diagnose it.",
                List.of(),
                AdminCommands.onTopic("ack-recovery diagnose", topic));
    }

    /** @param bookies ids that need no quotes in a shell */
    public static Step toCopyTheRest(Collection<String> bookies) {
        return new Step(
                "Other ledgers have only lost a copy. After the repair of all namespaces, let BookKeeper copy them, unless its autorecovery does.",
                List.of(),
                "bookkeeper shell recover --force --skipUnrecoverableLedgers " + String.join(",", bookies));
    }
}
