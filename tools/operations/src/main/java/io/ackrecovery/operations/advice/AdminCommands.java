package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogNaming;
import io.ackrecovery.store.record.TxnId;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Commands of {@code pulsar-admin} that brokers and reports suggest, in ASCII and ready to be pasted into a shell. */
public final class AdminCommands {

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w:/.%+-]+");

    private AdminCommands() {}

    /** Aborts an open transaction. */
    public static String abort(TxnId transaction) {
        return "pulsar-admin transactions abort-transaction --most-sig-bits " + transaction.mostBits()
                + " --least-sig-bits " + transaction.leastBits();
    }

    /** A command whose last argument is a topic, such as {@code topics unload}. */
    public static String onTopic(String command, String topic) {
        return program(topic) + " " + command + " " + quoted(topic);
    }

    /** A command of the plug-in for the recovery of one subscription, such as {@code retry}. */
    public static String onSubscription(String command, String topic, String subscription) {
        return program(topic + subscription) + " ack-recovery " + command + " --topic " + quoted(topic)
                + option("--subscription", subscription);
    }

    /** A command of Pulsar for a subscription or replicator. The options must need no quotes. */
    public static String onCursor(String command, String topic, String cursor, String options) {
        return program(topic + cursor) + " " + command + option("--subscription", cursor) + " " + options + " "
                + quoted(topic);
    }

    /** Previews the repair after these bookies have lost their data. */
    public static String repair(Collection<String> bookies) {
        String ids = String.join(",", new TreeSet<>(bookies));
        return program(ids) + " ack-recovery repair" + option("--bookies", ids);
    }

    private static String option(String name, String value) {
        // As a word of its own, such a value would be taken for an option or a file of arguments.
        String separator = value.startsWith("-") || value.startsWith("@") ? "=" : " ";
        return " " + name + separator + quoted(value);
    }

    /** Skips the lost data at which the recovery of a subscription stops. */
    public static String skip(String topic, String subscription) {
        return onSubscription("skip", topic, subscription) + " --yes";
    }

    /** Skips the lost data at which the recovery of a topic's transactions stops. */
    public static String skipInTopic(String topic) {
        return onTopic("ack-recovery skip --topic", topic) + " --kind transaction_buffer --yes";
    }

    /** Skips the lost data at which the recovery of the coordinator with this log stops. */
    public static String skipInCoordinator(String log) {
        return onTopic("ack-recovery skip --topic", LogNaming.coordinatorTopic(log))
                + " --kind transaction_coordinator --yes";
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
