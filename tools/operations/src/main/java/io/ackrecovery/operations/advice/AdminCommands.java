package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.text.Shell;
import io.ackrecovery.store.record.TxnId;
import java.util.Collection;
import java.util.TreeSet;

/** Commands of {@code pulsar-admin} that brokers and reports suggest, in ASCII and ready to be pasted into a shell. */
public final class AdminCommands {

    private AdminCommands() {}

    /** Aborts an open transaction. */
    public static String abort(TxnId transaction) {
        return "pulsar-admin transactions abort-transaction --most-sig-bits " + transaction.mostBits()
                + " --least-sig-bits " + transaction.leastBits();
    }

    /** A command whose last argument is a topic, such as {@code topics unload}. */
    public static String onTopic(String command, String topic) {
        return program(topic) + " " + command + " " + Shell.word(topic);
    }

    /** A command of the plug-in for the recovery of one subscription, such as {@code retry}. */
    public static String onSubscription(String command, String topic, String subscription) {
        return program(topic + subscription) + " ack-recovery " + command + " --topic " + Shell.word(topic)
                + option("--subscription", subscription);
    }

    /** A command of Pulsar for a subscription or replicator. The options must need no quotes. */
    public static String onCursor(String command, String topic, String cursor, String options) {
        return program(topic + cursor) + " " + command + option("--subscription", cursor) + " " + options + " "
                + Shell.word(topic);
    }

    /** Previews the repair after these bookies have lost their data. */
    public static String repair(Collection<String> bookies) {
        String ids = String.join(",", new TreeSet<>(bookies));
        return program(ids) + " ack-recovery repair" + option("--bookies", ids);
    }

    private static String option(String name, String value) {
        // As a word of its own, such a value would be taken for an option or a file of arguments.
        String separator = value.startsWith("-") || value.startsWith("@") ? "=" : " ";
        return " " + name + separator + Shell.word(value);
    }

    /** Java decodes its arguments by the locale. */
    private static String program(String names) {
        return Shell.isPrintable(names) ? "pulsar-admin" : "LC_ALL=C.UTF-8 pulsar-admin";
    }
}
