package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.TerminalText;
import io.ackrecovery.cli.hanging.HangingTable;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.store.internal.Plural;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints reports as text. */
final class InspectTable {

    private static final int MAX_POSITIONS = 10;
    private static final int BYTES_PER_LINE = 16;
    private static final String LEDGER = "%-12s %-12s %10s %12s  %-20s  %s%n";
    private static final String FACT = "%-14s %s%n";

    private final PrintWriter out;
    private final Colors paint;

    InspectTable(PrintWriter out, Colors paint) {
        this.out = out;
        this.paint = paint;
    }

    void print(PartitionsReport report) {
        for (InspectReport partition : report.partitions()) {
            print(partition);
            out.println();
        }
        out.printf(
                "%d logs of partitions: %d with losses, %d not read completely%n",
                report.partitions().size(), report.count(ExitCode.UNHEALTHY), report.count(ExitCode.UNREACHABLE));
    }

    void print(InspectReport report) {
        facts(report);
        if (!report.ledgers().isEmpty()) {
            out.printf("%n" + LEDGER, "LEDGER", "STATE", "ENTRIES", "BYTES", "CREATED", "BOOKIES");
            report.ledgers().forEach(this::print);
        }
        if (report.records() != null) {
            out.println();
            report.records()
                    .forEach(entry ->
                            entry.records().forEach(record -> out.printf("%-14s %s%n", entry.entry(), record)));
        }
        if (report.endedRecords() != null) {
            out.printf(
                    "%nrecords of ended transactions: %d; a checkpoint would leave about %d of %d entries%n",
                    report.endedRecords(), report.entriesAfterCheckpoint(), report.entries());
        }
        Set<String> hangingIds =
                report.hanging() == null ? Set.of() : report.hanging().ids();
        if (report.openTransactions().stream().anyMatch(open -> !hangingIds.contains(open.transaction()))) {
            out.printf("%n%s%n", Advice.UNLESS_HANGING);
        }
        out.printf("%nopen transactions: %d%n", report.openTransactions().size());
        report.openTransactions().forEach(this::print);
        out.printf("%nlosses: %d%n", report.losses().size());
        report.losses().forEach(this::print);
        out.println();
        if (report.hanging() != null) {
            HangingTable hanging = new HangingTable(out, paint, true);
            hanging.print(report.hanging());
            hanging.printConclusionOfOneLog(report.hanging());
        }
        out.println(
                switch (report.exitCode()) {
                    case OK -> paint.good("The log can be replayed completely.");
                    case UNHEALTHY -> paint.bad("The log has losses.");
                    default ->
                        paint.waiting("The log could not be read completely: " + TerminalText.of(report.failure()));
                });
    }

    private void facts(InspectReport report) {
        fact("source", report.source());
        fact("topic", report.topic());
        fact("subscription", report.subscription());
        fact("note", report.foreign() ? "not a log: it has other cursors" : null);
        fact("warning", report.deleteCommand() == null ? null : Advice.BEFORE_DELETE);
        fact("delete", report.deleteCommand());
        fact("mark-delete", report.markDelete());
        fact("topic position", report.subscriptionMarkDelete());
        fact("entries", report.entries() == null ? "unknown" : range(report));
        fact("failure", report.failure());
    }

    private static String range(InspectReport report) {
        return report.entries() == 0
                ? "none to replay"
                : report.entries() + " to replay, from " + report.first() + " to " + report.end();
    }

    private void fact(String name, String value) {
        if (value != null) {
            out.printf(FACT, name, TerminalText.of(value));
        }
    }

    private void print(LedgerReport ledger) {
        String bookies = ledger.bookies().entrySet().stream()
                .map(ensemble -> "from " + ensemble.getKey() + ": " + String.join(", ", ensemble.getValue()))
                .collect(Collectors.joining("; "));
        String copies = bookies.isEmpty()
                ? ""
                : bookies + " (" + (ledger.copies() == 1 ? "1 copy)" : ledger.copies() + " copies)");
        out.printf(
                LEDGER,
                ledger.id(),
                ledger.state().equals("gone") && !ledger.offloaded() ? paint.bad(ledger.state()) : ledger.state(),
                ledger.entries() == null ? "-" : ledger.entries(),
                ledger.bytes() == null ? "-" : ledger.bytes(),
                ledger.created() == null ? "-" : ledger.created().replaceFirst("\\.\\d+Z$", "Z"),
                copies + (ledger.offloaded() ? " and in tiered storage" : ""));
    }

    private void print(OpenTransactionReport open) {
        out.printf("%s, records from entry %s to %s%n", open.transaction(), open.firstRecord(), open.lastRecord());
        if (open.holdsUpTo() != null) {
            out.printf("    has logged a cumulative acknowledgement up to %s, accepted or refused%n", open.holdsUpTo());
        }
        List<String> held = open.holds();
        if (!held.isEmpty()) {
            String more = held.size() > MAX_POSITIONS ? " and " + (held.size() - MAX_POSITIONS) + " more" : "";
            out.printf(
                    "    holds %s%s%n", String.join(", ", held.subList(0, Math.min(MAX_POSITIONS, held.size()))), more);
        }
    }

    private void print(Loss loss) {
        String count =
                loss.entries() < 0 ? "unknown number of entries" : Plural.count(loss.entries(), "entry", "entries");
        out.println(paint.bad("from " + loss.first() + ", " + count + "; the log continues at " + loss.resumeAt()));
        out.printf("    cause:  %s%n", TerminalText.of(loss.message()));
        if (loss.bytes() != null) {
            out.printf("    bytes:  %s%n", loss.bytes());
        }
        loss.steps().forEach(step -> out.printf("    remedy: %s%n", step));
    }

    /** Prints a hex dump of the entry and its records. */
    void print(EntryReport report) {
        out.println("entry " + report.entry());
        if (report.payload() != null) {
            dump(report.payload());
        }
        if (report.records() != null) {
            report.records().forEach(record -> out.println("    " + record));
        }
        if (report.failure() != null) {
            out.println("    failure: " + TerminalText.of(report.failure()));
        }
        if (report.copies() != null) {
            report.copies().forEach(copy -> {
                out.println("bookie " + copy.bookie() + ": " + copy.answer());
                dump(copy.bytes());
            });
        }
    }

    private void dump(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        for (int from = 0; from < bytes.length; from += BYTES_PER_LINE) {
            byte[] line = Arrays.copyOfRange(bytes, from, Math.min(from + BYTES_PER_LINE, bytes.length));
            String text = new String(line, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", ".");
            out.printf("    %08x  %-47s  %s%n", from, HexFormat.ofDelimiter(" ").formatHex(line), text);
        }
    }
}
