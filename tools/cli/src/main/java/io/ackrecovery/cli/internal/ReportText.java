package io.ackrecovery.cli.internal;

import io.ackrecovery.cli.Terminal;
import io.ackrecovery.cli.TerminalText;
import io.ackrecovery.operations.text.Wrapping;
import java.io.PrintWriter;
import java.util.function.UnaryOperator;

/** Prints the lines of a report, and escapes them. Sentences wrap at the width; commands never do. */
public record ReportText(PrintWriter out, int width) {

    /** In a pipe or file, nothing wraps, so that a search finds whole sentences. */
    public static ReportText of(PrintWriter out) {
        return new ReportText(
                out, Terminal.ofStandardOutput().map(Terminal::columns).orElse(Integer.MAX_VALUE));
    }

    public void sentences(String lead, String text) {
        sentences(lead, text, UnaryOperator.identity());
    }

    public void sentences(String lead, String text, UnaryOperator<String> paint) {
        Wrapping.lines(lead, lead.length(), TerminalText.of(text), width).stream()
                .map(paint)
                .forEach(out::println);
    }

    public void command(String lead, String command) {
        out.println(lead + TerminalText.of(command));
    }
}
