package io.ackrecovery.cli.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.bookkeeper.util.HexDumpEntryFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawEntriesTest {

    @TempDir
    private Path folder;

    private List<LogEntry> read(String text) throws Exception {
        return RawEntries.read(Files.writeString(folder.resolve("entries"), text));
    }

    @Test
    void readsPlainLinesInLogOrder() throws Exception {
        List<LogEntry> entries = read("# exported\n\n7:1 0aFF\n  6:12\t00\n7:0 \n");

        assertThat(entries)
                .extracting(LogEntry::position)
                .containsExactly(new LogPosition(6, 12), new LogPosition(7, 0), new LogPosition(7, 1));
        assertThat(entries.get(0).payload()).containsExactly(0);
        assertThat(entries.get(1).payload()).isEmpty();
        assertThat(entries.get(2).payload()).containsExactly(10, -1);
    }

    @Test
    void readsAnyLedgerId() throws Exception {
        for (String text : List.of(
                Long.MAX_VALUE + ":0 00", "Lid=" + Long.MAX_VALUE + ", Eid=0, EntrySize=1\n" + dumped(new byte[1]))) {
            assertThat(read(text)).extracting(LogEntry::position).containsExactly(new LogPosition(Long.MAX_VALUE, 0));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808:0 00", "0:9223372036854775808", "Lid=9223372036854775808, Eid=0"})
    void refusesANumberThatNoIdHas(String line) {
        assertThatThrownBy(() -> read(line)).isInstanceOf(CommandFailed.class).hasMessageContaining("line 1");
    }

    @Test
    void readsOutputOfTheBookKeeperShell() throws Exception {
        byte[] first = "a payload of more than sixteen bytes".getBytes(UTF_8);
        byte[] second = {0, 1, (byte) 0xfe};
        String text = "2026-11-30 09:00:00,123 INFO  - --------- Lid=12, Eid=3, EntrySize=36 ---------\n"
                + dumped(first) + "--------- Lid=L12, Eid=4, EntrySize=39 ---------\n" + dumped(second);

        List<LogEntry> entries = read(text);

        assertThat(entries)
                .extracting(LogEntry::position)
                .containsExactly(new LogPosition(12, 3), new LogPosition(12, 4));
        assertThat(entries.get(0).payload()).isEqualTo(first);
        assertThat(entries.get(1).payload()).isEqualTo(second);
    }

    @Test
    void ignoresTheOtherLogLinesOfEitherBookKeeper() throws Exception {
        byte[] payload = "Lid=1, Eid=2".getBytes(UTF_8);
        String text = "09:00:00.123 INFO ZooKeeper - Client environment:os.name=Linux\n"
                + "INFO ReadLedgerCommand - Entry {entryId=0, entrySize=12, ledgerId=11}\n"
                + "WARN PendingReadOp - Read failed {entryId=1, ledgerId=11}\n\tat a.Stack(Trace.java)\n"
                + dumped(payload) + "INFO ZooKeeper - Session closed\n";

        assertThat(read(text)).singleElement().satisfies(entry -> {
            assertThat(entry.position()).isEqualTo(new LogPosition(11, 0));
            assertThat(entry.payload()).isEqualTo(payload);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "printed as text\n", "00000000 0A 0B ..\n"})
    void refusesAnExportThatLacksBytes(String printed) {
        assertThatThrownBy(() -> read("--------- Lid=12, Eid=0, EntrySize=36 ---------\n" + printed))
                .hasMessageContainingAll("entry 12:0 in line 1", "-entryformat hex");
    }

    @Test
    void refusesMoreEntriesOrMalformedOnesThanTheLimits() throws Exception {
        assertThatThrownBy(() -> read(lines(1_000_001))).hasMessageContaining("limit of 1000000 entries");

        Path file = Files.writeString(folder.resolve("malformed"), lines(50_001));
        assertThatThrownBy(new FileInspection(file, new RecordWindow(LogPosition.EARLIEST, 1), false)::run)
                .hasMessageContaining("more than 50000 entries are not pending-ack records");
    }

    private static String lines(int count) {
        return IntStream.range(0, count).mapToObj(entry -> "1:" + entry).collect(Collectors.joining("\n"));
    }

    /** Uses the formatter of the BookKeeper shell, which prints to standard output. */
    private static String dumped(byte[] bytes) {
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            new HexDumpEntryFormatter().formatEntry(bytes);
        } finally {
            System.setOut(out);
        }
        assertThat(printed.toString(UTF_8))
                .containsIgnoringCase(HexFormat.ofDelimiter(" ").formatHex(bytes, 0, Math.min(3, bytes.length)));
        return printed.toString(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"7:1 0a0", "7:1 zz", "hello", "00000000 0A ", "7 0a"})
    void reportsTheLineWithAnUnknownFormat(String line) {
        assertThatThrownBy(() -> read("6:0 00\n" + line + "\n"))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("line 2 is neither");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void rejectsEntriesThatWereAppendedInAnotherEncoding(Charset encoding) throws Exception {
        String export =
                "\uFEFF\u4f1a\u8bdd\u5df2\u5efa\u7acb\n--- Lid=1, Eid=0, EntrySize=1 ---\n" + dumped(new byte[1]);
        Path file = Files.writeString(folder.resolve("entries"), export, encoding);
        assertThat(RawEntries.read(file)).hasSize(1);

        for (String more : List.of("--- Lid=2, Eid=0, EntrySize=1 ---\n" + dumped(new byte[1]), "2:0 00\n")) {
            Files.writeString(file, export, encoding);
            Files.writeString(file, more.length() % 2 == 0 ? more : more + "\n", StandardOpenOption.APPEND);

            assertThatThrownBy(() -> RawEntries.read(file)).hasMessageContaining("entries in another encoding");
        }
    }

    @Test
    void rejectsADuplicateEntry() {
        assertThatThrownBy(() -> read("6:0 00\n6:0 01\n")).hasMessageContaining("line 2 repeats entry 6:0");
    }

    @Test
    void rejectsAFileWithoutEntries() {
        assertThatThrownBy(() -> read("# nothing\n")).hasMessageContaining("contains no entries");
    }

    @Test
    void rejectsABinaryFile() throws Exception {
        Path file = Files.write(folder.resolve("binary"), new byte[] {(byte) 0xff, (byte) 0xfe, 0});

        assertThatThrownBy(() -> RawEntries.read(file)).hasMessageContaining("save it as UTF-8");
        assertThatThrownBy(() -> RawEntries.read(folder)).hasMessageContaining("must be a readable file");
    }
}
