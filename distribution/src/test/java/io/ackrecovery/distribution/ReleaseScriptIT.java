package io.ackrecovery.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/release} in a small repository, with a replacement for Maven. */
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

    @TempDir
    private Path folder;

    private Path repository;

    @BeforeEach
    void commit() throws Exception {
        repository = Files.createDirectory(folder.resolve("repository"));
        Files.createDirectories(repository.resolve("bin"));
        Files.createDirectories(repository.resolve("module"));
        Files.copy(ROOT.resolve("bin/release"), repository.resolve("bin/release"));
        Files.copy(ROOT.resolve("bin/release-files"), repository.resolve("bin/release-files"));
        Files.copy(ROOT.resolve("bin/stage"), repository.resolve("bin/stage"), StandardCopyOption.COPY_ATTRIBUTES);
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
        String archive = "target/ack-recovery-1.3.0-maven.tar.gz";

        Ran release = release("case $* in *deploy*) touch target/repository/staged; esac", "1.3.0");

        assertThat(release.output()).contains(archive);
        assertThat(Ran.in(repository, "tar", "-tzf", archive).output()).contains("repository/staged");
    }

    @Test
    void collectsTheFilesOfAReleaseWithTheirChecksums() throws Exception {
        String maven = "mkdir -p distribution/target/legal && cd distribution/target && touch legal/sbom.cdx.json"
                + " && for f in ack-recovery-1.2.3-SNAPSHOT.tar.gz ack-recovery-1.2.3-SNAPSHOT-broker.tar.gz;"
                + " do touch $f && sha512sum $f >$f.sha512; done";

        assertThat(run("bin/release-files", maven, "1.3.0").output()).contains("pom.xml has the version 1.2.3");
        run("bin/release-files", maven, "1.2.3-SNAPSHOT").succeeded();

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
        Files.writeString(repository.resolve("pom.xml"), POM.replace("-SNAPSHOT", ""));
        git("commit", "--quiet", "--all", "--message=Second");
        String prepared = git("rev-parse", "HEAD");

        assertThat(release("true", "1.3.0").output()).contains("pom.xml has the version 1.2.3");
        release("true", "1.2.3").succeeded();

        assertThat(git("rev-parse", "v1.2.3^{commit}")).isEqualTo(prepared);
        assertThat(git("show", "HEAD:pom.xml")).contains("<version>1.2.4-SNAPSHOT</version>");
    }

    @Test
    void aFailedBuildChangesNothing() throws Exception {
        String before = git("rev-parse", "HEAD");

        assertThat(release("false", "1.3.0").code()).isEqualTo(1);

        assertThat(git("rev-parse", "HEAD")).isEqualTo(before);
        assertThat(git("status", "--porcelain")).isEmpty();
        assertThat(git("tag")).isEmpty();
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
    private Ran run(String command, String maven, String version) throws Exception {
        Path path = Files.createTempDirectory(folder, "path");
        Path script = Files.writeString(path.resolve("mvn"), "#!/bin/sh\n" + maven + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return Ran.in(
                repository,
                Map.of("PATH", path + ":" + System.getenv("PATH"), "HOME", identity()),
                "bash",
                command,
                version);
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
