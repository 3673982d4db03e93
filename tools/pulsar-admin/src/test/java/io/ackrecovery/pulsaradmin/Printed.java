package io.ackrecovery.pulsaradmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.operations.advice.Caution;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator reads. {@code -Dfindings.update=true} rewrites the files in {@code src/test/resources/findings}. */
public final class Printed {

    public static final int COLUMNS = 100;
    public static final int ROWS = 40;

    private static final Pattern TRANSACTION = Pattern.compile("--transaction \\S+|--least-sig-bits \\d+");

    private Printed() {}

    public static String diagnosis(JsonNode diagnosis) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new DiagnosisText(new Output(new PrintStream(text, true, UTF_8), false, COLUMNS))
                .print(diagnosis, diagnosis.has("topic"));
        return text.toString(UTF_8);
    }

    /** The report of {@code end-transaction}, followed by its error. */
    public static String end(JsonNode report, Optional<String> decision, boolean confirmed) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Output out = new Output(new PrintStream(text, true, UTF_8), false, COLUMNS);
        new EndText(out, report, decision, confirmed).print().ifPresent(out::note);
        return text.toString(UTF_8);
    }

    public static void assertIsAsInFile(String name, String output) throws IOException {
        Path file = Path.of("src/test/resources/findings", name + ".txt");
        if (Boolean.getBoolean("findings.update")) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, output);
        }
        assertThat(output)
                .as("%s; if the change is intended, run with -Dfindings.update=true", file)
                .isEqualTo(Files.readString(file));
        assertThat(output.lines().filter(line -> line.length() > COLUMNS))
                .as("only commands are wider")
                .allMatch(line -> line.matches(" +(\\w+: +)?(pulsar-admin|bin/|bookkeeper).*"));
        assertThat(output.replaceAll("(VERDICT|TRANSACTION) .*|\\b(FILE|TOPIC|URL)\\b", ""))
                .as("capitals")
                .doesNotContainPattern("\\b[A-Z]{3,}\\b");
    }

    /** The names of the cautions in an output, in the order of their table. */
    public static String cautions(String output) {
        String unwrapped = output.replaceAll("\\s+", " ");
        return Stream.of(Caution.values())
                .filter(caution -> unwrapped.contains(caution.line()))
                .map(Caution::name)
                .collect(Collectors.joining(" "));
    }

    /** No two commands are on adjacent lines, and no paragraph has the commands of two transactions. */
    public static void assertEachCommandStandsAlone(String output) {
        assertThat(output).doesNotContainPattern("pulsar-admin .*\n *pulsar-admin ");
        assertThat(output.split("\n\n", -1))
                .allSatisfy(paragraph -> assertThat(TRANSACTION
                                .matcher(paragraph)
                                .results()
                                .map(MatchResult::group)
                                .distinct())
                        .hasSizeLessThan(2));
    }

    /** The rows of a terminal, in which a long command takes several. */
    public static int rows(String output) {
        return output.lines()
                .mapToInt(line -> 1 + Math.max(0, line.length() - 1) / COLUMNS)
                .sum();
    }
}
