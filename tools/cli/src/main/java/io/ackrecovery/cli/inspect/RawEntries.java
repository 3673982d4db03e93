package io.ackrecovery.cli.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import com.google.common.primitives.Longs;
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
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads entries from an exported file: either lines of {@code LEDGER:ENTRY HEX}, or the output of BookKeeper's shell.
 * Ignores empty lines, lines that start with {@code #}, and the shell's other log lines.
 */
final class RawEntries {

    static final String SHELL_COMMAND = "bookkeeper shell -entryformat hex readledger -l LEDGER -m";

    private static final int MAX_BYTES = 64 * TextFile.MIB;

    /** Twenty ledgers of Pulsar's default size. */
    private static final int MAX_ENTRIES = 1_000_000;

    private static final Pattern POSITION = Pattern.compile("(\\d{1,19}):(\\d{1,19})");
    private static final Pattern PLAIN = Pattern.compile("(\\d++:\\d++)(?:\\s++((?:[0-9a-fA-F]{2})++))?");
    private static final Pattern LIKE_PLAIN = Pattern.compile("\\d++:\\d++(\\s|$)");
    private static final Pattern SHELL_BYTES =
            Pattern.compile("[0-9A-Fa-f]{8} ((?:[0-9A-Fa-f]{2} ){1,16}) {0,48}.{0,17}");

    /** Up to BookKeeper 4.17, and since 4.18, whose log lines have the values in any order. */
    private static final Pattern SHELL_LEDGER = Pattern.compile("\\b(?:Lid|ledgerId)=L?(\\d{1,19})\\b");

    private static final Pattern SHELL_ENTRY = Pattern.compile("\\b(?:Eid|entryId)=(\\d{1,19})\\b");
    private static final Pattern SHELL_SIZE = Pattern.compile("\\b[Ee]ntrySize=(\\d{1,19})\\b");

    /**
     * @param size of the ledger up to and including this entry,
     *     although the shell calls it the entry's; -1 if absent
     */
    private record Header(LogPosition position, long size, int line) {}

    private final NavigableMap<LogPosition, ByteArrayOutputStream> entries = new TreeMap<>();
    private final NavigableMap<LogPosition, Header> headers = new TreeMap<>();
    private final Path file;
    private LogPosition shellEntry;
    private OptionalInt firstUnknownLine = OptionalInt.empty();

    private RawEntries(Path file) {
        this.file = file;
    }

    /**
     * Returns the entries in log order.
     *
     * @throws CommandFailed if a line has neither format, or the shell's output lacks bytes of an entry
     */
    static List<LogEntry> read(Path file) {
        RawEntries read = new RawEntries(file);
        Iterator<String> lines =
                TextFile.read("--file", file, MAX_BYTES).lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String line = lines.next();
            if (!line.isBlank() && !line.strip().startsWith("#")) {
                read.parse(line, number);
            }
        }
        read.check();
        return read.entries.entrySet().stream()
                .map(entry -> new LogEntry(entry.getKey(), entry.getValue().toByteArray()))
                .toList();
    }

    private void parse(String line, int number) {
        if (LIKE_PLAIN.matcher(line.strip()).lookingAt()) {
            Matcher plain = PLAIN.matcher(line.strip());
            if (!plain.matches()) {
                throw unknown(number);
            }
            shellEntry = null;
            addEntry(position(plain.group(1)).orElseThrow(() -> unknown(number)), number)
                    .writeBytes(HexFormat.of().parseHex(Objects.requireNonNullElse(plain.group(2), "")));
        } else if (!addShellBytes(line) && !addShellEntry(line, number)) {
            if (hidesEntry(line)) {
                throw invalid("line " + number + " has entries in another encoding than the file's beginning;"
                        + " export all of them again with one shell, or inspect each export alone");
            }
            if (firstUnknownLine.isEmpty()) {
                firstUnknownLine = OptionalInt.of(number);
            }
        }
    }

    /** ASCII that was appended to a file in UTF-16 reads as one line of other characters, like an ignored log line. */
    private static boolean hidesEntry(String line) {
        return line.chars().anyMatch(character -> character > 0xFF)
                && Stream.of(UTF_16LE, UTF_16BE)
                        .flatMap(order -> new String(line.getBytes(order), ISO_8859_1).lines())
                        .anyMatch(ascii -> SHELL_ENTRY.matcher(ascii).find()
                                || LIKE_PLAIN.matcher(ascii).lookingAt());
    }

    private boolean addShellBytes(String line) {
        if (shellEntry == null) {
            return false;
        }
        Matcher bytes = SHELL_BYTES.matcher(line);
        if (!bytes.matches()) {
            return false;
        }
        entries.get(shellEntry)
                .writeBytes(HexFormat.ofDelimiter(" ").parseHex(bytes.group(1).strip()));
        return true;
    }

    private boolean addShellEntry(String line, int number) {
        long ledger = line.contains("=") ? value(SHELL_LEDGER, line) : -1;
        long entry = ledger < 0 ? -1 : value(SHELL_ENTRY, line);
        if (entry < 0) {
            return false;
        }
        long size = value(SHELL_SIZE, line);
        if (size < 0 && !line.contains("Lid=")) {
            // Another log line about an entry, such as a failed read.
            return false;
        }
        shellEntry = new LogPosition(ledger, entry);
        addEntry(shellEntry, number);
        headers.put(shellEntry, new Header(shellEntry, size, number));
        return true;
    }

    private static long value(Pattern field, String line) {
        Matcher found = field.matcher(line);
        return found.find() ? number(found.group(1)) : -1;
    }

    /** Empty unless the text is LEDGER:ENTRY. */
    static Optional<LogPosition> position(String text) {
        Matcher ids = POSITION.matcher(text);
        return ids.matches() && number(ids.group(1)) >= 0 && number(ids.group(2)) >= 0
                ? Optional.of(new LogPosition(number(ids.group(1)), number(ids.group(2))))
                : Optional.empty();
    }

    /** -1 if it is too large. */
    private static long number(String digits) {
        return Objects.requireNonNullElse(Longs.tryParse(digits), -1L);
    }

    private ByteArrayOutputStream addEntry(LogPosition position, int number) {
        if (entries.size() == MAX_ENTRIES) {
            throw invalid("has more than the limit of " + MAX_ENTRIES + " entries; export fewer ledgers");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (entries.putIfAbsent(position, bytes) != null) {
            throw invalid("line " + number + " repeats entry " + position);
        }
        return bytes;
    }

    private void check() {
        if (headers.isEmpty() && firstUnknownLine.isPresent()) {
            throw unknown(firstUnknownLine.getAsInt());
        }
        if (entries.isEmpty()) {
            throw invalid("contains no entries");
        }
        headers.values().forEach(this::checkComplete);
    }

    /** An entry whose bytes are missing only in the export would otherwise be reported as damage of the log. */
    private void checkComplete(Header header) {
        LogPosition position = header.position();
        int found = entries.get(position).size();
        Header previous = position.entryId() == 0
                ? new Header(position, 0, 0)
                : headers.get(new LogPosition(position.ledgerId(), position.entryId() - 1));
        boolean isKnown = header.size() >= 0 && previous != null && previous.size() >= 0;
        if (isKnown ? found != header.size() - previous.size() : found == 0) {
            throw invalid("the bytes of entry " + position + " in line " + header.line()
                    + " are missing or incomplete; export it again with '" + SHELL_COMMAND + "'");
        }
    }

    private CommandFailed unknown(int line) {
        return invalid("line " + line + " is neither 'LEDGER:ENTRY HEX' nor output of '" + SHELL_COMMAND + "'");
    }

    private CommandFailed invalid(String why) {
        return CommandFailed.usage("--file " + file + ": " + why);
    }
}
