package io.ackrecovery.store.internal;

import io.ackrecovery.store.hanging.AdminCommands;
import io.ackrecovery.store.internal.Advice.Step;
import java.util.Collection;
import java.util.List;

/** The part of {@link Advice} that the command {@code repair} prints. */
public final class RepairAdvice {

    public static final String MAY_BE_CUT =
            "MORE TOPICS than these may have lost messages. A named bookie runs with an empty disk."
                    + " Unless its data integrity check was on, ledgers that were open may have been cut.";

    public static final String LOST_MESSAGES =
            "The lost messages stay LOST, even if the bookies return. A compacted ledger keeps its copies of them."
                    + " Until retention removes them, seeks by time, expiry and offloads can fail at them.";

    public static final String LOST_KEYS =
            "Keys that only a damaged compacted ledger had are LOST. An older value or a deleted key can come back.";

    public static final String LOST_ACKNOWLEDGEMENTS =
            "Acknowledged messages can COME AGAIN where a subscription has lost entries, or a topic a cursor.";

    public static final String LOST_TRANSACTIONS =
            "Transactions can be in doubt. They stay open until you end them. New ids are at least 2^32 higher,"
                    + " so no client may fail over to another Pulsar cluster within a transaction.";

    public static final String LOST_SNAPSHOTS =
            "A topic without its newest snapshot is read from an older one, or whole, before it delivers."
                    + " A transaction whose marker is lost is then in doubt.";

    public static final String LOST_SEGMENTS =
            "Where segments of snapshots are lost, the readable snapshots of that namespace are discarded too.";

    public static final String LOST_SCHEMAS =
            "Lost versions of schemas are dropped. Read no schema before the repair, because Pulsar can then DELETE"
                    + " all its versions. Afterwards, restore them before you start a producer: docs/repair.md#schemas.";

    public static final String LOST_POLICIES =
            "Topic policies may be lost. Their topics then get older ones or those of the"
                    + " namespace, whose retention and TTL can DELETE messages.";

    public static final String STOP_FUNCTIONS_WORKER =
            "Restart the brokers with functionsWorkerEnabled=false, because the worker uses a damaged namespace."
                    + " Turn it on again after the repair.";

    private static final String REPEAT = "Then repeat the repair.";

    private RepairAdvice() {}

    public static Step forPolicies(String namespace) {
        return new Step(
                "No topic of " + namespace
                        + " loads, because topic policies are lost. Note its retention and TTL, and let it keep all messages.",
                List.of(
                        REPEAT,
                        "It keeps the readable policies. Set the others again before you restore the retention and TTL."),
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

    public static Step forCompaction(String topic) {
        return new Step(
                "The compacted ledger of " + topic
                        + " has lost entries, at which its readers stop. If you can do without it, delete it.",
                List.of("The keys that only this ledger has are then LOST, also those that can still be read.", REPEAT),
                AdminCommands.onTopic("topics unsubscribe --subscription __compaction", topic));
    }

    public static Step forOlderCompacted(String topic) {
        return Step.of("Check the keys of " + topic
                + ". It has an older compacted ledger that is no longer in use, so some may be missing.");
    }

    public static Step forSchema(String topic) {
        return Step.of(
                "Restore the schema of " + topic
                        + " before you start a client. Until then, messages of a lost version can be read wrongly: docs/repair.md#schemas.");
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
