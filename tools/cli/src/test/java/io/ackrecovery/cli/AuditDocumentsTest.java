package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.Escapes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code audit --merge} with variations of a document in which one log stops. */
class AuditDocumentsTest {

    private final String text = Files.readString(Path.of("src/test/resources/audit-without-scope.json"));
    private final ObjectNode document = (ObjectNode) new ObjectMapper().readTree(text);
    private final ObjectNode log = (ObjectNode) document.at("/logs/0");

    @TempDir
    private Path folder;

    AuditDocumentsTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void readsByteOrderMarksAndWindowsLineEnds(Charset encoding) throws IOException {
        Ran clean = merge(text);
        Files.writeString(file(), "\uFEFF" + text.replace("\n", "\r\n"), encoding);

        assertThat(Ran.of("audit", "--merge", file().toString())).isEqualTo(clean);
        assertThat(clean.code()).isEqualTo(2);
    }

    @Test
    void ignoresFieldsOfLaterVersions() throws IOException {
        document.put("note", "later");
        log.putObject("later");

        assertThat(merge(document.toString())).isEqualTo(merge(text));
    }

    @Test
    void readsADocumentFromBeforeShards() throws IOException {
        document.remove("shard");
        log.remove("deleteCommand");
        log.putObject("shrinking").put("firstNeeded", "5:1").put("why", "entry 5:1 is needed");

        Ran ran = merge(document.toString());

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.out())
                .contains("entry 5:1 is needed", "Not examined: transaction coordinators and topics")
                .doesNotContain("history:");
        assertThat(merge(merge(document.toString(), "--output=json").out())).isEqualTo(ran);
    }

    @Test
    void refusesWhatCouldHideALog() throws IOException {
        assertRefused(merge(text + text), "a second document begins in line");
        assertRefused(merge(text.replace("\"gaps\"", "\"verdict\": \"loads\", \"gaps\"")), "in line");
        assertRefused(merge(text.replace("\"stops\",", "\"later\",")), "logs[0].verdict is invalid");
        assertRefused(merge(document.deepCopy().put("version", 2).toString()), "has version 2");
        document.remove("logs");
        assertRefused(merge(document.toString()), "logs is missing");
        document.putArray("logs");
        assertRefused(merge(document.toString()), "logCount is 1, but logs has 0");
        assertRefused(merge(document.put("logCount", 0).toString()), "has examined no log");
    }

    @Test
    void refusesTruncatedAndHugeFiles() throws IOException {
        for (int length = 0; length < text.strip().length(); length += 97) {
            assertRefused(merge(text.substring(0, length)), "not a JSON document of an audit");
        }
        try (RandomAccessFile sparse = new RandomAccessFile(file().toFile(), "rw")) {
            sparse.setLength(128L * TextFile.MIB + 1);
        }
        assertRefused(Ran.of("audit", "--merge", file().toString()), "larger than the limit of 128 MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logs", "gaps"})
    void refusesMillionsOfEmptyObjectsBeforeItBuildsThem(String list) throws IOException {
        String start = "\"" + list + "\":[";

        assertRefused(
                merge(document.toString()
                        .replace(start, start + "{},".repeat(3_000_000))
                        .replace(",]", "]")),
                "more than 2097152 objects");
    }

    @Test
    void refusesMillionsOfNumbersBeforeItBuildsThem() throws IOException {
        log.put("goneLedgers", "numbers");

        assertRefused(
                merge(document.toString().replace("\"numbers\"", "[" + "1,".repeat(3_000_000) + "1]")),
                "more than 2097152 values");
    }

    /** The text has no end, so the refusal comes before the whole of it is parsed. */
    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"version\":1,\"later\":{"})
    void refusesThousandsOfDifferentKeysAtOnce(String start) throws IOException {
        String keys = IntStream.range(0, 20_000)
                .mapToObj(key -> "\"k" + key + "\":0,")
                .collect(Collectors.joining());

        assertRefused(merge(start + keys), "more than 10000 different keys");
    }

    @Test
    void refusesALongKeyAtOnce() throws IOException {
        assertRefused(merge("{\"" + "k".repeat(14_000) + "\":0,"), "a key of more than 200 characters");
    }

    @Test
    void refusesBytesThatAreNoText() throws IOException {
        log.put("subscription", "müller");
        Files.writeString(file(), document.toString(), StandardCharsets.ISO_8859_1);
        assertRefused(Ran.of("audit", "--merge", file().toString()), "not UTF-8 in line 1");

        Files.write(file(), HexFormat.of().parseHex("0000feff0000007b7fffffff"));
        assertRefused(Ran.of("audit", "--merge", file().toString()), "save it as UTF-8");
    }

    /** An eighth of the limit in an eighth of the heap. One letter outside ISO 8859-1 doubles the size of a String. */
    @Test
    @Tag("long")
    void aDocumentAtTheLimitFitsIntoTheHeap() throws Exception {
        int count = 16 * TextFile.MIB / log.toString().length();
        document.put("note", "日").put("logCount", count).putArray("logs").addAll(Collections.nCopies(count, log));
        Files.writeString(file(), document + "\r\n");

        assertThat(mergeWithHeap("128m", 2)).isEmpty();
        assertThat(mergeWithHeap("32m", 1)).contains("--merge", "ACK_RECOVERY_JAVA_OPTS=-Xmx");
    }

    private String mergeWithHeap(String heap, int exitCode) throws Exception {
        Process merge = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx" + heap,
                        "-XX:+UseG1GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AckRecovery.class.getName(),
                        "audit",
                        "--output=json",
                        "--merge=" + file())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        String errors = new String(merge.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(merge.waitFor()).as(errors).isEqualTo(exitCode);
        return errors;
    }

    @Test
    void aMissingFieldIsNamedOrLeavesTheResult() throws IOException {
        for (ObjectNode object : List.of(document, log, (ObjectNode) log.get("cause"))) {
            for (Map.Entry<String, JsonNode> field : object.deepCopy().properties()) {
                object.remove(field.getKey());
                Ran ran = merge(document.toString());
                if (ran.err().isEmpty()) {
                    assertThat(ran.code()).isEqualTo(2);
                } else {
                    assertRefused(ran, field.getKey());
                }
                object.set(field.getKey(), field.getValue());
            }
        }
    }

    @Test
    void namesCannotControlTheTerminal() throws IOException {
        log.put("subscription", "line1\nline2\u001b[31mred");
        ((ObjectNode) log.get("cause"))
                .put("message", "\u009b2J")
                .put("remedy", "\u202e\r")
                .putArray("steps")
                .add("\u202e\r");

        assertThat(merge(document.toString()).out())
                .contains("line1\\u000aline2\\u001b[31mred")
                .matches("[ -~\n]*");
    }

    @Test
    void jsonAndCommandsDoNotDependOnTheLocale() throws IOException {
        log.put("subscription", "müller-日本")
                .put("kind", "orphan")
                .put("deleteCommand", "pulsar-admin topics delete m?ller");
        log.put("log", "t/n/persistent/m%C3%BCller-s__transaction_pending_ack");

        String json = merge(document.toString(), "--output=json").out();

        JsonNode merged = new ObjectMapper()
                .readTree(json.getBytes(StandardCharsets.US_ASCII))
                .at("/logs/0");
        assertThat(merged.get("subscription").asText()).isEqualTo("müller-日本");
        assertThat(merged.get("deleteCommand").asText()).contains("persistent://t/n/m\\303\\274ller-s");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, ü日😀", "ISO-8859-1, ü\\u65e5\\ud83d\\ude00", "US-ASCII, \\u00fc\\u65e5\\ud83d\\ude00"})
    void tablesEscapeWhatTheLocaleLacks(Charset encoding, String shown) {
        assertThat(Escapes.forTerminal("ü日😀", encoding)).isEqualTo(shown);
    }

    private void assertRefused(Ran ran, String cause) {
        assertThat(ran.err()).singleElement().asString().contains(file().toString(), cause);
        assertThat(ran.code()).isEqualTo(1);
    }

    private Ran merge(String content) throws IOException {
        return merge(content, "--output=table");
    }

    private Ran merge(String content, String output) throws IOException {
        return Ran.of(
                "audit", output, "--merge", Files.writeString(file(), content).toString());
    }

    private Path file() {
        return folder.resolve("audit.json");
    }
}
