package io.ackrecovery.operations.advice;

import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.SnapshotDamage.Part;
import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.text.Shell;
import java.util.ArrayList;
import java.util.List;

/** The part of {@link Advice} about snapshot topics. For lost disks, {@link BookieAdvice} applies instead. */
public final class SnapshotAdvice {
    /**
     * Other buffers ignore the property that marks a topic as having transactions. Next to a Kafka protocol handler, it
     * makes each load read a whole topic that has only Kafka transactions.
     */
    private static final String PRECONDITION = "every broker has the plug-in's transaction buffer,"
            + " and none has brokerEntryPayloadProcessors or a Kafka protocol handler";

    /**
     * What an audit has found about one snapshot topic.
     *
     * @param unmarked the topics that need the mark
     * @param terminated the topics that need the mark, and cannot get it
     */
    public record Damage(String topic, String namespace, Part part, List<String> unmarked, List<String> terminated) {}

    /** A step with any number of commands, which must all be run. */
    public record Procedure(String remedy, List<String> commands) {}

    private SnapshotAdvice() {}

    /** Prints no deletion: only an audit knows whether all topics of the namespace can do without their snapshots. */
    public static Step toAudit(String namespace) {
        return Step.of(
                "Do not just delete the snapshot topic: that can deliver aborted messages. Stop the producers and"
                        + " consumers of the namespace. This audit changes nothing, and prints the next steps: save its"
                        + " output. Adapt the path of broker.conf.",
                "bin/ack-recovery audit --broker-conf /opt/pulsar/conf/broker.conf --namespace "
                        + Shell.word(namespace));
    }

    /** For a topic that was loaded without its snapshot, if no bookie is known to be the cause. */
    public static Advice afterSkip(String topic) {
        return Advice.inOrder(
                Advice.toDiagnose(topic),
                TopicAdvice.toUnload(
                        "If that finds nothing, unload each topic, so that it reads its snapshot again.", topic));
    }

    /** A topic with neither a snapshot nor the mark delivers its aborted messages, so the marks must come first. */
    public static Procedure next(Damage loss, boolean isComplete) {
        if (loss.part() == Part.SEGMENT) {
            return new Procedure(
                    "load these topics on a broker with the plug-in, which writes new snapshots", List.of());
        }
        // A mark loads the snapshot topic. Pulsar may then drop the lost ledger, and no later audit finds the damage.
        if (!isComplete) {
            return new Procedure(
                    "the next step needs a verdict on every topic: load none of them, and audit the whole namespace "
                            + loss.namespace(),
                    List.of());
        }
        List<String> remedies = new ArrayList<>();
        List<String> commands = new ArrayList<>();
        for (String topic : loss.unmarked()) {
            commands.add(mark(topic));
            // If Pulsar drops or skips the ledger, the mark has loaded the topic as one without transactions.
            commands.add(AdminCommands.onTopic("topics unload", topic));
        }
        if (!commands.isEmpty()) {
            remedies.add("make sure that " + PRECONDITION);
            remedies.add("stop the producers and consumers of the namespace, run all commands, then audit again");
        }
        List<String> terminated = loss.terminated();
        if (!terminated.isEmpty()) {
            remedies.add(adviceOnTerminated(loss.part()) + ": " + String.join(", ", terminated));
        }
        if (!remedies.isEmpty()) {
            remedies.add(
                    "save this list first: it cannot be printed again once a load has made Pulsar drop the ledger");
            return new Procedure(String.join("; ", remedies), commands);
        }
        return loss.part() == Part.LAST_LEDGER
                ? new Procedure(
                        "no topic needs a mark; the next load of the snapshot topic removes the ledger",
                        List.of(AdminCommands.onTopic("topics unload", loss.topic())))
                : new Procedure(
                        "delete the snapshot topic, but only if " + PRECONDITION
                                + ": any other broker would deliver aborted messages",
                        List.of(deleteSnapshots(loss.topic())));
    }

    private static String adviceOnTerminated(Part part) {
        return part == Part.LAST_LEDGER
                ? "do not consume these terminated topics, which cannot be marked and would deliver aborted messages"
                : "consume and delete these terminated topics, which cannot be marked (with"
                        + " autoSkipNonRecoverableData=true, they can deliver aborted messages)";
    }

    public static String mark(String topic) {
        return AdminCommands.onTopic(
                "topics update-properties --property " + BufferSnapshots.HAD_TRANSACTIONS + "=true", topic);
    }

    public static String deleteSnapshots(String topic) {
        return AdminCommands.onTopic("topics delete --force", topic);
    }
}
