package io.ackrecovery.cli;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Options for the format of the result. */
public final class OutputOptions {

    private enum Format {
        table,
        /** One JSON document on standard output. */
        json
    }

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: ${COMPLETION-CANDIDATES}.")
    private Format output;

    /** The terminal; empty if standard output is not a terminal or the format is JSON. */
    public Optional<Terminal> terminal() {
        return output == Format.json ? Optional.empty() : Terminal.ofStandardOutput();
    }

    /**
     * Writes the result in the selected format.
     *
     * @param table writes the result as a table
     */
    public void write(PrintWriter out, Record result, Consumer<Colors> table) {
        if (output == Format.json) {
            JsonOutput.print(out, result);
        } else {
            table.accept(terminal().map(Terminal::paint).orElse(Colors.NONE));
        }
        out.flush();
    }
}
