package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the documentation with the code. */
class DocumentationTest {

    private static final Pattern STRING = Pattern.compile("\"[^\"\n]*\"");
    private static final Pattern KEY = Pattern.compile("ack-recovery(\\.[a-z]+(-[a-z]+)*)+");
    /** Finds the text of a log line up to its first argument, or to the end of its first clause. */
    private static final Pattern WARNING = Pattern.compile("\\.(?:warn|error)\\(\\s*\"((?:\\w+: )?[^\"{:;,.]+)");

    private static final Pattern LISTED_LINES = Pattern.compile("(?m)^\\| (?:ERROR|WARN|INFO) \\| ([^|]+)\\|");
    private static final Pattern CODE = Pattern.compile("(?<!logger )`([A-Z][^`]+)`");
    private static final Pattern ARGUMENT = Pattern.compile("(?<= )(?:[A-Z]{2,}\\b|\\.{3})");

    @Test
    void theFailurePolicyPageMatchesTheCode() {
        String document = Project.read("docs/failure-policy.md");

        assertThat(between(document, "<!-- policy -->\n", "<!-- /policy -->"))
                .isEqualTo(PendingAckFailurePolicy.standard().toMarkdown());
    }

    @Test
    void theReadmeHasEachClassUnderItsVerdict() {
        String readme = Project.read("README.md");

        assertThat(PendingAckFailurePolicy.standard().describe()).allSatisfy(row -> {
            String verdict = row.rule().text().replaceFirst("\\W.*", "");
            assertThat(between(readme, "| **" + verdict + "** |", "|"))
                    .contains(row.failure().replace(" Throwable", ""));
            if (row.rule().text().contains("skip")) {
                assertThat(between(readme, "| **skip** |", "|")).contains(row.failure());
            }
        });
    }

    @Test
    void theReadmeHasEachVerdict() {
        assertThat(Pattern.compile("(?m)^\\| \\*\\*(\\w+)\\*\\* \\|")
                        .matcher(Project.read("README.md"))
                        .results()
                        .map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Verdict.class.getPermittedSubclasses())
                        .map(verdict -> verdict.getSimpleName().toLowerCase(Locale.ROOT))
                        .toList());
    }

    @Test
    void theConfigurationPageMatchesTheReferenceFiles() throws IOException {
        assertGenerated("docs/configuration.md", ConfigurationPage.forOperators());
        assertGenerated("docs/tuning.md", ConfigurationPage.forTuning());
    }

    @Test
    void theSettingsFileOfTheReleaseMatchesTheReferenceFiles() throws IOException {
        assertGenerated("distribution/src/main/conf/ack-recovery.conf", ConfigurationPage.file());
    }

    private static void assertGenerated(String file, String text) throws IOException {
        if (Boolean.getBoolean("write.docs")) {
            Files.writeString(Project.ROOT.resolve(file), text);
        }

        assertThat(Project.read(file))
                .as(
                        file + " is generated from the reference.conf files. To regenerate it: "
                                + "mvn -B test -pl it-tests/integration -am -Dtest=DocumentationTest -Dsurefire.failIfNoSpecifiedTests=false -Dwrite.docs")
                .isEqualTo(text);
    }

    /** Also fails if a record passes its components to the bounds check in the wrong order, because the error then names another key. */
    @Test
    void theDocumentedBoundsMatchTheCode() {
        Config reference = ConfigFactory.defaultReference();
        List<RecordComponent> bounded = new ClassFileImporter()
                .importPackages("io.ackrecovery").stream()
                        .filter(type -> type.isAnnotatedWith(Section.class))
                        .flatMap(type -> Stream.of(type.reflect().getRecordComponents()))
                        .filter(component -> component.isAnnotationPresent(Bounds.class))
                        .toList();

        assertThat(bounded).hasSizeGreaterThan(50).allSatisfy(component -> {
            Class<? extends Record> type = component.getDeclaringRecord().asSubclass(Record.class);
            String key = type.getAnnotation(Section.class).value() + "."
                    + component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            Bounds bounds = component.getAnnotation(Bounds.class);
            String allowed = bounds.max().equals("2147483647")
                    ? "At least " + bounds.min()
                    : "From %s to %s".formatted(bounds.min(), bounds.max());
            assertThat(String.join("", reference.getValue(key).origin().comments()))
                    .as(key)
                    .contains(allowed);

            // A negative size is not a size at all.
            String outside = !bounds.min().equals("0") ? "0" : key.endsWith("-bytes") ? "2047MiB" : "-1";
            Config wrong = ConfigFactory.parseMap(Map.of(key, outside)).withFallback(reference);
            assertThatThrownBy(() -> SettingsBinder.read(wrong, type)).hasMessageStartingWith(key + " must be from");
        });
    }

    @Test
    void everySettingNamedInAMessageExists() throws IOException {
        String documented = ConfigurationPage.text();
        Set<String> named = new TreeSet<>();
        inSources(STRING).stream()
                .flatMap(text -> KEY.matcher(text.group()).results())
                .forEach(key -> named.add(key.group()));

        assertThat(named)
                .hasSizeGreaterThan(30)
                .filteredOn(key -> !documented.contains("`" + key + "`") && !documented.contains("`" + key + "."))
                .containsExactly("ack-recovery.approved-gaps"); // A property of a managed ledger.
    }

    @Test
    void theManualExplainsEveryWarningAndError() throws IOException {
        String page = Project.read("docs/monitoring.md");

        assertThat(inSources(WARNING))
                .extracting(start -> start.group(1).strip())
                .hasSizeGreaterThan(30)
                .filteredOn(start -> !page.contains("`" + start))
                .isEmpty();
    }

    /** Words in capitals stand for arguments. The text before the first of them must begin a string of the code. */
    @Test
    void theCodeHasEveryLogLineThatTheManualLists() throws IOException {
        String strings = inSources(STRING).stream().map(MatchResult::group).collect(Collectors.joining("\n"));

        assertThat(LISTED_LINES.matcher(Project.read("docs/monitoring.md")).results())
                .flatExtracting(row -> CODE.matcher(row.group(1))
                        .results()
                        .map(line -> line.group(1))
                        .toList())
                .hasSizeGreaterThan(60)
                .filteredOn(line -> !strings.contains("\"" + ARGUMENT.split(line)[0]))
                .isEmpty();
    }

    @Test
    void theManualListsEveryMetric() throws IOException {
        String page = Project.read("docs/monitoring.md");

        assertThat(inSources(Pattern.compile("(?<!Key\\()\"(ack_recovery\\.[a-z_.]+)\"")))
                .extracting(name -> name.group(1))
                .hasSizeGreaterThan(10)
                .filteredOn(name -> !page.contains("| `" + name + "` |"))
                .isEmpty();
    }

    @Test
    void everyRouteThatTheManualNamesExists() throws IOException {
        String description = Project.read("tools/admin/src/main/resources/io/ackrecovery/admin/openapi.json");
        JsonNode paths = new ObjectMapper().readTree(description).get("paths");

        assertThat(inPages("(?:(?:GET|POST) (?:/api/v1)?|\\$API)(/[\\w./${}-]+)"))
                .hasSizeGreaterThan(5)
                .filteredOn(route -> !paths.has("/api/v1" + route.replace("$ID", "{id}")))
                .isEmpty();
    }

    @Test
    void everySettingThatTheManualNamesExists() throws IOException {
        String reference = ConfigurationPage.text();

        // After a caret stands the prefix of several names.
        assertThat(inPages("(?<!\\^)\\b(?:PULSAR_PREFIX_)?(ackRecovery[A-Z]\\w+)"))
                .filteredOn(name -> !reference.contains("<br>`" + name + "`"))
                // The changelog tells users to delete it.
                .filteredOn(name -> !name.equals("ackRecoveryCheckpointOpenAcks"))
                // Properties of managed ledgers and cursors.
                .containsExactly("ackRecoveryCommitted", "ackRecoveryTopic", "ackRecoveryTransactions");
    }

    @Test
    void everyTestThatTheManualNamesExists() throws IOException {
        try (Stream<Path> files = Files.walk(Project.ROOT)) {
            Set<String> names = files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());

            assertThat(inPages("`([A-Z]\\w+[a-z](?:Test|IT))`"))
                    .isNotEmpty()
                    .filteredOn(test -> !names.contains(test + ".java"))
                    .isEmpty();
        }
    }

    private static Set<String> inPages(String regex) throws IOException {
        return Project.pages().stream()
                .flatMap(page ->
                        Pattern.compile(regex).matcher(Project.read(page)).results())
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<MatchResult> inSources(Pattern pattern) throws IOException {
        try (Stream<Path> files = Files.walk(Project.ROOT)) {
            return files.map(Project.ROOT::relativize)
                    .map(Path::toString)
                    .filter(file -> file.contains("src/main/java") && file.endsWith(".java"))
                    .flatMap(file -> pattern.matcher(Project.read(file)).results())
                    .toList();
        }
    }

    private static String between(String text, String from, String to) {
        int start = text.indexOf(from) + from.length();
        return text.substring(start, text.indexOf(to, start));
    }
}
