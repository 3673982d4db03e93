package io.ackrecovery.operations.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real shells read each quoted text as one argument with exactly its bytes. No argument can contain NUL. */
class ShellTest {

    /** What a shell or printf would interpret. None does harm if it is run. */
    private static final List<String> SPECIAL = List.of(
            "'", "\"", "\\", "\n", " ", "-", "--", "~", "*", "?", "[a]", "{a,b}", "$HOME", "$(echo)", "`echo`", "!!",
            "#", "%s", "%", "\\n", "\\c", "\\0", "0", "7", "\t", "\r", "\u0001", "\u007f", "ü", "日本", "😀");

    @TempDir
    Path folder;

    @ParameterizedTest(name = "{0} in locale {1}, seed {2}")
    @CsvSource({"bash, C, 1", "bash, C.UTF-8, 2", "sh, C, 3"})
    void aWordArrivesUnchanged(String shell, String locale, long seed) throws Exception {
        Random random = new Random(seed);
        List<String> words = new ArrayList<>(SPECIAL);
        IntStream.range(1, 128).mapToObj(Character::toString).forEach(words::add);
        Stream.generate(() -> text(random)).limit(500).forEach(words::add);
        // Only the form for a final line break needs more than sh.
        words.removeIf(word -> shell.equals("sh") && word.endsWith("\n"));

        List<String> quoted = words.stream().map(Shell::word).toList();

        assertThat(quoted).allMatch(word -> word.matches("[ -~]+"));
        assertThat(arguments(shell, locale, quoted)).containsExactlyElementsOf(words);
    }

    @ParameterizedTest(name = "{0} in locale {1}, seed {2}")
    @CsvSource({"bash, C, 4", "bash, C.UTF-8, 5"})
    void aListArrivesAsOneArgument(String shell, String locale, long seed) throws Exception {
        Random random = new Random(seed);
        List<List<String>> lists = Stream.generate(() -> Stream.generate(() -> text(random))
                        .limit(random.nextInt(1, 4))
                        .toList())
                .limit(200)
                .toList();

        assertThat(arguments(shell, locale, lists.stream().map(Shell::list).toList()))
                .containsExactlyElementsOf(
                        lists.stream().map(items -> String.join(",", items)).toList());
    }

    private static String text(Random random) {
        return Stream.generate(() -> switch (random.nextInt(8)) {
                    case 0 -> Character.toString(random.nextInt(1, Character.MIN_SURROGATE));
                    case 1, 2, 3 -> Character.toString(random.nextInt(' ', '~' + 1));
                    default -> SPECIAL.get(random.nextInt(SPECIAL.size()));
                })
                .limit(random.nextInt(7))
                .collect(Collectors.joining());
    }

    /** Runs in a folder with files, so that a pattern without quotes would match. */
    private List<String> arguments(String shell, String locale, List<String> quoted) throws Exception {
        Path script = Files.write(
                folder.resolve("a"),
                quoted.stream().map(word -> "printf '%s\\000' " + word).toList());
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(shell, script.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("LC_ALL", locale);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("has ended").isTrue();
        } finally {
            process.destroyForcibly();
        }
        List<String> parts = List.of(new String(Files.readAllBytes(output), UTF_8).split("\0", -1));
        assertThat(parts).last().as("after the last argument").isEqualTo("");
        return parts.subList(0, parts.size() - 1);
    }
}
