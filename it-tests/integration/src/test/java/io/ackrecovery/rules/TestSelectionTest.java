package io.ackrecovery.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts select tests by tags, and run the untagged ones too. These are the remaining ways in which a class could run nowhere. */
class TestSelectionTest {

    private static final Pattern TEST = Pattern.compile("(?m)^ +@(\\w*Test|TestFactory)\\b");
    private static final String TAG = "@Tag\\(\"([^\"]+)\"\\)";
    private static final Pattern ABSTRACT = Pattern.compile("(?m)^(public )?(abstract class|interface) ");

    /** Relative to the project's root. */
    private static final List<String> CLASSES = filesIn(Project.ROOT.toFile())
            .map(file -> Project.ROOT.relativize(file.toPath()).toString())
            .filter(file -> file.contains("/src/test/java/") && file.endsWith(".java"))
            .filter(file -> isTest(file, Project.read(file)))
            .toList();

    private static final List<String> LINE_CLASSES =
            CLASSES.stream().filter(file -> file.startsWith("it-tests/lines/")).toList();

    @Test
    void eachClassHasANameThatItsModuleRuns() {
        assertThat(CLASSES).hasSizeGreaterThan(300).allMatch(TestSelectionTest::isFoundByMaven);
    }

    @Test
    void onlyClassesWithAStageOfTheirOwnNeedASwitch() {
        assertThat(CLASSES)
                .filteredOn(file -> !matches("(?m)^@(Disabled|EnabledIf)(?!.*user\\.name)", file)
                        .isEmpty())
                .map(TestSelectionTest::name)
                .containsExactlyInAnyOrder(
                        "DamagedUpgradeIT", "MixedClusterIT", "MixedDashboardIT", "OxiaIT", "TieredStorageIT");
    }

    /** The weekly stages run each class on each line, and as root. No script sets any other property for a method. */
    @Test
    void aMethodIsSwitchedOffOnlyOnSomeLinesOrForSomeUsers() {
        List<String> versions = List.of(
                matches("(?m)^controlled=\\((.+)\\)", ".ci/stages.sh").get(0).split(" "));

        assertThat(CLASSES)
                .flatMap(file -> matches("(?m)^ +(@(?:Disabled|EnabledIf).*)", file))
                .filteredOn(annotation -> !annotation.contains("\"user.name\""))
                .isNotEmpty()
                .allSatisfy(annotation -> {
                    assertThat(annotation).startsWith("@EnabledIfSystemProperty(named = \"ackrecovery.pulsar\"");
                    String pattern = annotation.split("\"", -1)[3].replace("\\\\", "\\");
                    assertThat(versions).anyMatch(version -> version.matches(pattern));
                });
    }

    /** JUnit ignores a wrong tag as long as another one in the expression matches. */
    @Test
    void theScriptsSelectOnlyTagsAndClassesThatExist() {
        assertThat(selectedByScripts())
                .contains("short", "version", "on-5.0", "ThrowingCallsIT")
                .isSubsetOf(LINE_CLASSES.stream()
                        .flatMap(file -> Stream.concat(Stream.of(name(file)), matches(TAG, file).stream()))
                        .toList());
    }

    @Test
    void aScriptKnowsEachTagOfTheLineTests() {
        assertThat(LINE_CLASSES)
                .flatMap(file -> matches(TAG, file))
                .filteredOn(tag -> !tag.matches("I\\d+|weekly"))
                .isSubsetOf(selectedByScripts());
    }

    /** Without a tag it would run on 4.2, which does not have it. */
    @Test
    void aClassOfOneLineHasItsTag() {
        assertThat(LINE_CLASSES)
                .filteredOn(file -> file.startsWith("it-tests/lines/pulsar-"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(matches("(?m)^" + TAG, file))
                        .as(file)
                        .contains(file.split("/")[2].replace("pulsar", "on")));
    }

    @Test
    void eachLineTestIsInThePackageOfAFeature() {
        assertThat(LINE_CLASSES).allMatch(file -> file.matches(".*/io/ackrecovery/lines/\\w+/\\w+\\.java"));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"long,ci.yml", "weekly,weekly.yml"})
    void aWorkflowRunsEachStage(String script, String workflow) throws Exception {
        Process list = new ProcessBuilder("bash", ".ci/" + script, "--list")
                .directory(Project.ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> stages =
                new String(list.getInputStream().readAllBytes(), UTF_8).lines().toList();

        assertThat(matches(script + " (install build[\\w .-]+)", ".github/workflows/" + workflow))
                .flatMap(job -> List.of(job.split(" ")))
                .isNotEmpty()
                .hasSameElementsAs(stages);
    }

    private static List<String> selectedByScripts() {
        return Stream.of("run", "long", "weekly", "releases.sh")
                .flatMap(script -> matches("test_(?:line|classes) \\S+ ('[^']+'|\\w\\S*)", ".ci/" + script).stream())
                .flatMap(selection -> Stream.of(selection.split("[^\\w.-]+")))
                .filter(word -> !word.matches("all|"))
                .toList();
    }

    private static boolean isTest(String file, String source) {
        return (file.matches(".*(Test|IT)\\.java") || TEST.matcher(source).find())
                && !ABSTRACT.matcher(source).find();
    }

    private static boolean isFoundByMaven(String file) {
        String module = file.substring(0, file.indexOf("/src/"));
        if (module.matches("it-tests/(lines|peer|applications).*")) {
            return module.startsWith("it-tests/lines") && file.endsWith("IT.java");
        }
        boolean runsIts = Project.read(module + "/pom.xml").contains("maven-failsafe-plugin")
                || Project.read("it-tests/integration/pom.xml").contains(":ack-recovery-it-" + name(module) + "<");
        return file.endsWith("Test.java") || runsIts && file.endsWith("IT.java");
    }

    private static String name(String file) {
        return Path.of(file).getFileName().toString().replace(".java", "");
    }

    private static List<String> matches(String regex, String file) {
        return Pattern.compile(regex)
                .matcher(Project.read(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static Stream<File> filesIn(File folder) {
        return Stream.of(folder.listFiles())
                .filter(file -> !file.getName().matches("target|\\..*"))
                .flatMap(file -> file.isDirectory() ? filesIn(file) : Stream.of(file));
    }
}
