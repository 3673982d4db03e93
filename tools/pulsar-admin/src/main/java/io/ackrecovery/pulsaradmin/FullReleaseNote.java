package io.ackrecovery.pulsaradmin;

import io.ackrecovery.operations.text.Wrapping;
import java.io.PrintStream;
import java.util.regex.Pattern;

/**
 * Says where {@code audit} and {@code inspect} are, once a command's text has asked for one of them. An installation from
 * the broker archive lacks both. It looks at the printed text, because most steps come from brokers, of any release.
 */
final class FullReleaseNote {

    private static final String TEXT =
            "audit and inspect are in the full release, ack-recovery-VERSION.tar.gz, not in the broker archive.";

    /** Only with its program, or an option. Most answers mention audit, among the things that they have not checked. */
    private static final Pattern COMMAND = Pattern.compile("ack-recovery (audit|inspect)\\b|\\b(audit|inspect) --");

    private boolean isNeeded;

    /** Returns a stream that passes everything on to {@code target}, in the encoding of {@code target}. */
    PrintStream watch(PrintStream target) {
        return new PrintStream(target, true) {
            @Override
            public void println(String line) {
                read(line);
                target.println(line);
            }
        };
    }

    void read(String text) {
        isNeeded |= COMMAND.matcher(text).find();
    }

    void printIfNeeded(PrintStream err, int width) {
        if (isNeeded) {
            Wrapping.lines("", 0, TEXT, width).forEach(err::println);
        }
    }
}
