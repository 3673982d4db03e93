package io.ackrecovery.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.GovernorSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the manual's excerpts of {@code examples/} with their files. Compiles the other Java blocks of each page, as
 * the imports and members of one class.
 */
class ExamplesTest {

    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern EXCERPT =
            Pattern.compile("(?s)From \\[[^]]*]\\((?:\\.\\./)*(examples/[^)]*)\\):\n\n```\\w+\n(.*?)```");
    private static final Pattern API_ROW = Pattern.compile("(?m)^\\| `([a-z.]+)` \\|(.*)");
    private static final Pattern TYPE = Pattern.compile("`(\\w+)`");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?(io\\.ackrecovery[a-z.]+\\w+)");

    @TempDir
    private Path folder;

    static Stream<String> pagesWithExamples() throws IOException {
        return Project.pages().stream()
                .filter(page -> BLOCK.matcher(Project.read(page)).find());
    }

    @ParameterizedTest
    @MethodSource("pagesWithExamples")
    void examplesCompileAndUseNothingDeprecated(String page) throws IOException {
        assertThat(complaints(EXCERPT.matcher(Project.read(page)).replaceAll("")))
                .isEmpty();
    }

    @Test
    void excerptsAreInTheirFiles() {
        assertThat(EXCERPT.matcher(Project.read("README.md") + Project.libraryManual())
                        .results())
                .hasSizeGreaterThan(6)
                .allSatisfy(excerpt -> assertThat(
                                Project.read(excerpt.group(1)).lines().map(String::strip))
                        .containsSequence(
                                excerpt.group(2).lines().map(String::strip).toList()));
    }

    @Test
    void theListedApiExistsAndIsAllThatTheExamplesImport() throws IOException {
        List<String> api = API_ROW.matcher(Project.read("docs/embedding.md"))
                .results()
                .flatMap(row -> TYPE.matcher(row.group(2))
                        .results()
                        .map(type -> "io.ackrecovery." + row.group(1) + "." + type.group(1)))
                .toList();
        String programs;
        try (Stream<Path> files = Files.walk(Project.ROOT.resolve("examples"))) {
            programs = files.map(Path::toString)
                    .filter(file -> file.endsWith(".java"))
                    .map(Project::read)
                    .collect(joining("\n", Project.libraryManual(), ""));
        }

        assertThat(api)
                .allSatisfy(
                        type -> assertThat(Class.forName(type, false, getClass().getClassLoader()))
                                .isPublic());
        assertThat(IMPORT.matcher(programs).results().map(found -> found.group(1)))
                .hasSizeGreaterThan(40)
                .isSubsetOf(api);
    }

    @Test
    void theClusterOfTheManualHasTheLimitThatItPromises() throws IOException {
        String page = Project.read("docs/cluster.md");
        String section = page.substring(page.indexOf("## Set up"));
        Properties lines = new Properties();
        lines.load(new StringReader(section.split("```", -1)[1]));
        Config reference = ConfigFactory.defaultReference();
        Map<String, String> given = reference.withOnlyPath("ack-recovery.cluster").entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(key -> lines.containsKey(SettingsBinder.camelCase(key)))
                .collect(toMap(key -> key, key -> lines.getProperty(SettingsBinder.camelCase(key))));

        GovernorSettings governor = ClusterSettings.create(
                        ConfigFactory.parseMap(given).withFallback(reference))
                .governor();

        assertThat(governor.fixedLimits()).isTrue();
        assertThat(section)
                .containsIgnoringWhitespaces(
                        "together run %d retries at once".formatted(governor.maxAttempts()),
                        "suits up to %d brokers".formatted(governor.maxAttempts() / governor.fallbackPermits()));
        String limit = "ackRecoveryClusterMaxAttempts=%d ackRecoveryClusterFallbackPermits=%d"
                .formatted(governor.maxAttempts(), governor.fallbackPermits());
        assertThat(section).contains("helm.sh pulsar cluster " + limit + "\n");
        assertThat(Project.read("docs/performance.md"))
                .as("the limit that is measured")
                .contains(
                        "`max-attempts=%d`".formatted(governor.maxAttempts()),
                        "`fallback-permits=%d`".formatted(governor.fallbackPermits()));
    }

    @Test
    void aWrongExampleIsReported() throws IOException {
        assertThat(complaints("```java\nObject context = new io.ackrecovery.admin.AdminContext();\n```"))
                .contains("AdminContext");
    }

    private String complaints(String page) throws IOException {
        Map<Boolean, String> byImport = BLOCK.matcher(page)
                .results()
                .flatMap(block -> block.group(1).lines())
                .collect(partitioningBy(line -> line.startsWith("import "), joining("\n")));
        Path source = Files.writeString(
                folder.resolve("Examples.java"),
                "%s\nclass Examples {\n%s\n}".formatted(byImport.get(true), byImport.get(false)));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        String[] arguments = {
            "-proc:none", "-deprecation", "-cp", System.getProperty("java.class.path"), source.toString()
        };
        ToolProvider.getSystemJavaCompiler().run(null, output, output, arguments);
        return output.toString(UTF_8);
    }
}
