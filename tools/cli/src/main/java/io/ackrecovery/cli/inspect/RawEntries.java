package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.TextFile;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads entries from an exported file: either lines of {@code LEDGER:ENTRY HEX}, or the output of
 * {@code bookkeeper shell readledger -m -ef hex}. Ignores empty lines and lines that start with {@code #}.
 */
final class RawEntries {

    private static final int MAX_BYTES = 64 * TextFile.MIB;
    private static final Pattern PLAIN = Pattern.compile("(\\d{1,18}):(\\d{1,18})(?:\\s+((?:[0-9a-fA-F]{2})+))?");
    private static final Pattern SHELL_ENTRY = Pattern.compile(".*\\bLid=L?(\\d{1,18}),\\s*Eid=(\\d{1,18})\\b.*");
    private static final Pattern SHELL_BYTES =
            Pattern.compile("[0-9A-Fa-f]{8} ((?:[0-9A-Fa-f]{2} ){1,16}) {0,48}.{0,17}");

    private final NavigableMap<LogPosition, ByteArrayOutputStream> entries = new TreeMap<>();
    private final Path file;
    private LogPosition shellEntry;

    private RawEntries(Path file) {
        this.file = file;
    }

    /**
     * Returns the entries in log order.
     *
     * @throws CommandFailed if a line has neither format
     */
    static List<LogEntry> read(Path file) {
        RawEntries read = new RawEntries(file);
        Iterator<String> lines =
                TextFile.read("--file", file, MAX_BYTES).lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            read.parse(lines.next(), number);
        }
        if (read.entries.isEmpty()) {
            throw CommandFailed.usage("--file " + file + ": contains no entries");
        }
        return read.entries.entrySet().stream()
                .map(entry -> new LogEntry(entry.getKey(), entry.getValue().toByteArray()))
                .toList();
    }

    private void parse(String line, int number) {
        Matcher plain = PLAIN.matcher(line.strip());
        Matcher entry = SHELL_ENTRY.matcher(line);
        Matcher bytes = SHELL_BYTES.matcher(line);
        if (plain.matches()) {
            shellEntry = null;
            addEntry(plain, number).writeBytes(HexFormat.of().parseHex(Objects.requireNonNullElse(plain.group(3), "")));
        } else if (entry.matches()) {
            addEntry(entry, number);
            shellEntry = position(entry);
        } else if (bytes.matches() && shellEntry != null) {
            entries.get(shellEntry)
                    .writeBytes(
                            HexFormat.ofDelimiter(" ").parseHex(bytes.group(1).strip()));
        } else if (!line.isBlank() && !line.strip().startsWith("#")) {
            throw CommandFailed.usage("--file " + file + ": line " + number
                    + " is neither 'LEDGER:ENTRY HEX' nor output of 'bookkeeper shell readledger -m -ef hex'");
        }
    }

    private ByteArrayOutputStream addEntry(Matcher entry, int number) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (entries.putIfAbsent(position(entry), bytes) != null) {
            throw CommandFailed.usage("--file " + file + ": line " + number + " repeats entry " + position(entry));
        }
        return bytes;
    }

    private static LogPosition position(Matcher entry) {
        return new LogPosition(Long.parseLong(entry.group(1)), Long.parseLong(entry.group(2)));
    }
}
