package io.ackrecovery.cli;

import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.store.record.TxnId;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/** Commands of Pulsar's own command line that the reports suggest, ready to be pasted into a shell. */
public final class PulsarAdminCommand {

    /** What to check first. */
    public static final String BEFORE_ABORT =
            "Before you abort a transaction, check that its client is gone: everything it has produced and acknowledged is discarded.";

    /** What to check first. */
    public static final String BEFORE_DELETE = "Before you delete a log, check that nothing uses it:"
            + " 'pulsar-admin topics subscriptions TOPIC' must not list its subscription.";

    /** What to check first. */
    public static final String BEFORE_SKIP =
            "Before you skip lost data, check that it cannot be restored. Without --yes, the command only shows what is lost.";

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w:/.%+-]+");

    private PulsarAdminCommand() {}

    /** Aborts an open transaction. */
    public static String abort(TxnId transaction) {
        return "pulsar-admin transactions abort-transaction --most-sig-bits " + transaction.mostBits()
                + " --least-sig-bits " + transaction.leastBits();
    }

    /**
     * Deletes a managed ledger with its ledgers.
     *
     * @param topic the managed ledger as a topic; no broker may have it open
     */
    public static String delete(String topic) {
        return program(topic) + " topics delete " + quoted(topic);
    }

    /** Deletes a system topic with snapshots, or one partition of it. Brokers are connected to it. */
    public static String deleteSnapshots(String topic) {
        return program(topic) + " topics delete --force " + quoted(topic);
    }

    /** Marks a topic as one with transactions, as the plug-in does when it loads one. */
    public static String mark(String topic) {
        return program(topic) + " topics update-properties --property " + BufferSnapshots.HAD_TRANSACTIONS + "=true "
                + quoted(topic);
    }

    public static String unload(String topic) {
        return program(topic) + " topics unload " + quoted(topic);
    }

    /** Deletes a log that nothing uses; empty if Pulsar's tools cannot address it, because it is in no namespace. */
    public static Optional<String> deleteLog(String log) {
        return TopicNames.topicOf(log)
                .filter(topic -> !TopicNames.localName(topic).contains("/"))
                .map(PulsarAdminCommand::delete);
    }

    /** Skips the lost data at which the recovery of a subscription stops. */
    public static String skip(String topic, String subscription) {
        // As a word of its own, such a name would be taken for an option or a file of arguments.
        String separator = subscription.startsWith("-") || subscription.startsWith("@") ? "=" : " ";
        return skip(program(topic + subscription), topic, "--subscription" + separator + quoted(subscription));
    }

    /** Skips the lost data at which the recovery of a topic's transactions stops. */
    public static String skipInTopic(String topic) {
        return skip(program(topic), topic, "--kind transaction_buffer");
    }

    /** Skips the lost data at which the recovery of the coordinator with this log stops. */
    public static String skipInCoordinator(String log) {
        return skip(program(log), LogNaming.coordinatorTopic(log), "--kind transaction_coordinator");
    }

    private static String skip(String program, String topic, String selection) {
        return program + " ack-recovery skip --topic " + quoted(topic) + " " + selection + " --yes";
    }

    /** Java decodes its arguments by the locale. */
    private static String program(String names) {
        return PRINTABLE.matcher(names).matches() ? "pulsar-admin" : "LC_ALL=C.UTF-8 pulsar-admin";
    }

    /** Returns printable ASCII, which any terminal and clipboard keep intact. */
    private static String quoted(String word) {
        if (PRINTABLE.matcher(word).matches()) {
            return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
        }
        StringBuilder octal = new StringBuilder();
        for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
            boolean plain =
                    each > 0 && (Character.isLetterOrDigit(each) || !octal.isEmpty() && "-_.:/ ".indexOf(each) >= 0);
            octal.append(plain ? Character.toString(each) : "\\%03o".formatted(each & 0xff));
        }
        // Every shell knows the second form, but it drops line breaks at the end.
        return word.endsWith("\n") ? "$'" + octal + "'" : "\"$(printf '" + octal + "')\"";
    }
}
