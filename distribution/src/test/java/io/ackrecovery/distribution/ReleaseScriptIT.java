package io.ackrecovery.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/release} in a small repository, with replacements for Maven and for the stages of the tests. */
@Tag("slow")
class ReleaseScriptIT {

    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final String POM = """
            <project>
              <artifactId>ack-recovery</artifactId>
              <version>1.2.3-SNAPSHOT</version>
              <project.build.outputTimestamp>2020-01-01T00:00:00Z</project.build.outputTimestamp>
            </project>
            """;

    /** Each of its stages adds a line to the file {@code ran}, and calls Maven. */
    private static final String TESTS = """
            #!/usr/bin/env bash
            set -euo pipefail
            source .ci/stages.sh
            stages=(build verify)
            stage() {
              echo "${0##*/} $1" >>../ran
              maven "${0##*/}-$1"
            }
            run_stages continue "$@"
            """;

    private static final List<String> ALL_STAGES = List.of("run build", "run verify", "long build", "long verify");

    /** What a build leaves for {@code bin/release-files}. */
    private static final String PACKAGE = """
            case $* in *package*)
              name=ack-recovery-$(sed -n 's|^  <version>\\(.*\\)</version>|\\1|p' pom.xml)
              mkdir -p distribution/target/legal && cd distribution/target && touch legal/sbom.cdx.json
              for f in $name.tar.gz $name-broker.tar.gz; do touch $f && sha512sum $f >$f.sha512; done
            esac
            """;

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "MVN_OPTIONS", "", "MAVEN_ARGS", "", "MAVEN_OPTS", "", "JAVA_TOOL_OPTIONS", "", "JDK_JAVA_OPTIONS", ""));

    @TempDir
    private Path folder;

    private Path repository;

    @BeforeEach
    void commit() throws Exception {
        repository = Files.createDirectory(folder.resolve("repository"));
        Files.createDirectories(repository.resolve("bin"));
        Files.createDirectories(repository.resolve("module"));
        Files.createDirectories(repository.resolve(".ci"));
        for (String file : List.of("bin/release", "bin/release-files", "bin/stage", ".ci/stages.sh", ".ci/passes.sh")) {
            Files.copy(ROOT.resolve(file), repository.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        writeScript(repository.resolve(".ci/run"), TESTS);
        writeScript(repository.resolve(".ci/long"), TESTS);
        Files.writeString(repository.resolve(".gitignore"), "target/\n");
        Files.writeString(repository.resolve("pom.xml"), POM);
        Files.writeString(repository.resolve("module/pom.xml"), POM);
        Files.writeString(repository.resolve("CHANGELOG.md"), "# Changelog\n\n## Unreleased\n\n- New.\n");
        git("init", "--quiet", "--initial-branch=main");
        git("add", ".");
        git("commit", "--quiet", "--message=First");
    }

    @Test
    void tagsTheReleaseAndSetsTheNextVersion() throws Exception {
        Ran release = release("true", "1.3.0");

        release.succeeded();
        assertThat(release.output()).contains("git push origin main v1.3.0", "gh release edit v1.3.0");
        assertThat(git("show", "v1.3.0:module/pom.xml")).contains("<version>1.3.0</version>");
        assertThat(git("show", "v1.3.0:pom.xml")).doesNotContain("2020-01-01");
        assertThat(git("show", "v1.3.0:CHANGELOG.md"))
                .containsPattern("^# Changelog\n\n## 1\\.3\\.0, [-\\d]+\n\n- New");
        assertThat(git("show", "HEAD:module/pom.xml")).contains("<version>1.3.1-SNAPSHOT</version>");
        assertThat(git("show", "HEAD:CHANGELOG.md")).startsWith("# Changelog\n\n## Unreleased\n\n## 1.3.0, ");
        assertThat(git("status", "--porcelain")).isEmpty();
    }

    @Test
    void leavesALibraryWithTheSameVersionAlone() throws Exception {
        String library = "<artifactId>config</artifactId>\n<version>1.3.0</version>";
        Files.writeString(repository.resolve("module/pom.xml"), POM + library);
        git("commit", "--quiet", "--all", "--message=Second");

        release("true", "1.3.0").succeeded();

        assertThat(git("show", "HEAD:module/pom.xml")).contains(library, "1.3.1-SNAPSHOT");
    }

    @Test
    void packsTheStagedLibraries() throws Exception {
        String archive = "target/release/ack-recovery-1.3.0-maven.tar.gz";

        Ran release = release("case $* in *deploy*) touch target/repository/staged; esac", "1.3.0");

        assertThat(release.output()).contains("its files are in target/release");
        assertThat(Ran.in(repository, "tar", "-tzf", archive).output()).contains("repository/staged");
    }

    @Test
    void collectsTheFilesOfAReleaseWithTheirChecksums() throws Exception {
        assertThat(run("bin/release-files", "true", "1.3.0").output()).contains("pom.xml has the version 1.2.3");
        run("bin/release-files", "true", "1.2.3-SNAPSHOT").succeeded();

        assertThat(repository.resolve("target/release").toFile().list())
                .hasSize(8)
                .contains(
                        "ack-recovery-1.2.3-SNAPSHOT-broker.tar.gz.sha512",
                        "ack-recovery-1.2.3-SNAPSHOT-maven.tar.gz",
                        "sbom.cdx.json.sha512");
    }

    @Test
    void buildsTheCommitThatItTags() throws Exception {
        Path built = folder.resolve("built");

        release("git describe --always --dirty --abbrev=40 >" + built, "1.3.0").succeeded();

        assertThat(built).content().isEqualToIgnoringNewLines(git("rev-parse", "v1.3.0^{commit}"));
    }

    @Test
    void tagsAVersionThatIsCommittedAlready() throws Exception {
        commitVersion();
        String prepared = git("rev-parse", "HEAD");

        assertThat(release("true", "1.3.0").output()).contains("pom.xml has the version 1.2.3");
        release("true", "1.2.3").succeeded();

        assertThat(git("rev-parse", "v1.2.3^{commit}")).isEqualTo(prepared);
        assertThat(git("show", "HEAD:pom.xml")).contains("<version>1.2.4-SNAPSHOT</version>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clean", "run-verify", "long-verify", "package", "deploy"})
    void aFailedStepChangesNothing(String step) throws Exception {
        String before = git("rev-parse", "HEAD");

        assertThat(release("case $* in *" + step + "*) exit 1; esac", "1.3.0").code())
                .isEqualTo(1);

        assertThat(git("rev-parse", "HEAD")).isEqualTo(before);
        assertThat(git("status", "--porcelain")).isEmpty();
        assertThat(git("tag")).isEmpty();
    }

    @Test
    void anEditDuringTheTestsFailsTheReleaseAndIsKept() throws Exception {
        Ran release = release("case $* in *long-verify*) echo edit >>.gitignore; esac", "1.3.0");

        assertThat(release.output()).contains(".ci/long has recorded no pass");
        assertThat(git("tag")).isEmpty();
        assertThat(repository.resolve("pom.xml")).hasContent(POM);
        assertThat(repository.resolve(".gitignore")).content().contains("edit");
    }

    @Test
    void acceptsThePassesOfTheSameTreeInAnotherCommit() throws Exception {
        commitVersion();
        environment.put("MVN_OPTIONS", "-o -T1");
        run(".ci/run", "true").succeeded();
        run(".ci/long", "true").succeeded();
        git("commit", "--quiet", "--amend", "--message=Reworded");

        release("true", "1.2.3").succeeded();

        assertThat(stages()).isEmpty();
    }

    @Test
    void runsTheScriptThatHasNotPassed() throws Exception {
        commitVersion();
        run(".ci/run", "true").succeeded();

        release("true", "1.2.3").succeeded();

        assertThat(stages()).containsExactly("long build", "long verify");
    }

    @Test
    void aPassBeforeTheCommitOfTheVersionDoesNotCount() throws Exception {
        run(".ci/run", "true").succeeded();

        assertThatReleaseRunsAllStages();
    }

    @Test
    void namedStagesDoNotCount() throws Exception {
        commitVersion();
        run(".ci/run", "true", "verify").succeeded();

        assertThatReleaseRunsAllStages();
    }

    @Test
    void aFailureWithdrawsAPass() throws Exception {
        commitVersion();
        run(".ci/run", "true").succeeded();
        assertThat(run(".ci/run", "false").code()).isEqualTo(1);

        assertThatReleaseRunsAllStages();
    }

    @ParameterizedTest
    @CsvSource({"touch new, rm -f new", "true, case $* in *build) touch new;; *) rm new; esac"})
    void aRunWithUncommittedFilesDoesNotCount(String before, String maven) throws Exception {
        commitVersion();
        Ran.in(repository, "sh", "-c", before).succeeded();
        run(".ci/run", maven).succeeded();

        assertThatReleaseRunsAllStages();
    }

    @ParameterizedTest
    @CsvSource({"MVN_OPTIONS, -DskipTests", "MVN_OPTIONS, -fn", "MAVEN_ARGS, -Pquick", "MAVEN_OPTS, -Dmaven.test.skip"})
    void anOptionThatMayLeaveOutTestsDoesNotCount(String variable, String option) throws Exception {
        commitVersion();
        environment.put(variable, option);
        run(".ci/run", "true").succeeded();

        assertThat(release("true", "1.2.3").output()).contains(".ci/run must run without " + option);
        assertThat(stages()).isEmpty();
    }

    @Test
    void refusesUncommittedChangesAndOtherVersionFormats() throws Exception {
        assertThat(release("true", "1.3").output()).contains("usage: bin/release VERSION");
        assertThat(release("true", "1.3.0-SNAPSHOT").output()).contains("usage: bin/release VERSION");

        Files.writeString(repository.resolve("pom.xml"), "changed");
        assertThat(release("true", "1.3.0").output()).contains("uncommitted changes");
    }

    private Ran release(String maven, String version) throws Exception {
        return run("bin/release", maven, version);
    }

    /** Runs a script. Every call of Maven runs {@code maven} instead. */
    private Ran run(String script, String maven, String... arguments) throws Exception {
        Files.writeString(folder.resolve("ran"), "");
        Path path = Files.createTempDirectory(folder, "path");
        writeScript(path.resolve("mvn"), "#!/bin/sh -e\n" + maven + "\n" + PACKAGE);
        environment.put("PATH", path + ":" + System.getenv("PATH"));
        environment.put("HOME", identity());
        return Ran.in(
                repository,
                environment,
                Stream.concat(Stream.of("bash", script), Stream.of(arguments)).toArray(String[]::new));
    }

    /** The stages that the last script has run. */
    private List<String> stages() throws IOException {
        return Files.readAllLines(folder.resolve("ran"));
    }

    private void commitVersion() throws Exception {
        Files.writeString(repository.resolve("pom.xml"), POM.replace("-SNAPSHOT", ""));
        git("commit", "--quiet", "--all", "--message=Second");
    }

    private void assertThatReleaseRunsAllStages() throws Exception {
        release("true", "1.2.3").succeeded();
        assertThat(stages()).isEqualTo(ALL_STAGES);
    }

    private static void writeScript(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    private String git(String... arguments) throws Exception {
        String[] command = new String[arguments.length + 1];
        command[0] = "git";
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        Ran git = Ran.in(repository, Map.of("HOME", identity()), command);
        git.succeeded();
        return git.output();
    }

    /** A home folder whose Git settings have a name, which commits need. */
    private String identity() throws IOException {
        Files.writeString(folder.resolve(".gitconfig"), "[user]\nname = Test\nemail = test@example.org\n");
        return folder.toString();
    }
}
