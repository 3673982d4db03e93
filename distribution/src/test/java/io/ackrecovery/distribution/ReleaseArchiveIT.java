package io.ackrecovery.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** Unpacks the archive in an empty folder and uses it as an operator does. */
@Tag("slow")
class ReleaseArchiveIT {

    private static final Path ARCHIVE = Path.of(System.getProperty("archive"));
    private static final String NAME = ARCHIVE.getFileName().toString().replace(".tar.gz", "");
    private static final Path BROKER_ARCHIVE = ARCHIVE.resolveSibling(NAME + "-broker.tar.gz");
    private static final String PLUGIN =
            "pulsar/lib/" + NAME.replace("ack-recovery", "ack-recovery-broker-plugin") + ".jar";

    /** What {@code bin/ack-recovery} may use, in addition to Java: no JDK, no Maven. */
    private static final List<String> PROGRAMS = List.of("bash", "dirname", "head", "readlink", "sed", "stty");

    @TempDir
    private static Path folder;

    private static Path home;
    private static Path brokerHome;

    @BeforeAll
    static void unpack() throws Exception {
        home = folder.resolve(NAME);
        Ran.in(folder, "tar", "-xzf", ARCHIVE.toString()).succeeded();
        brokerHome = folder.resolve(NAME + "-broker");
        Ran.in(folder, "tar", "-xzf", BROKER_ARCHIVE.toString()).succeeded();
    }

    @Test
    void theChecksumMatches() throws Exception {
        for (Path archive : List.of(ARCHIVE, BROKER_ARCHIVE)) {
            byte[] digest = MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(archive));

            assertThat(Path.of(archive + ".sha512"))
                    .content()
                    .isEqualToIgnoringNewLines(HexFormat.of().formatHex(digest) + " *" + archive.getFileName());
        }
    }

    @Test
    void theBrokerArchiveHasOnlyWhatABrokerNeeds() throws IOException {
        assertThat(files(brokerHome, ""))
                .map(file -> brokerHome.relativize(file).toString())
                .containsExactlyInAnyOrder(
                        "INSTALL.md",
                        "LICENSE",
                        "NOTICE",
                        "THIRD-PARTY.txt",
                        "VERSION",
                        "sbom.cdx.json",
                        "bin/ack-recovery",
                        PLUGIN,
                        "pulsar/brokerAdditionalServlet/ack-recovery.nar",
                        "pulsar/cliextensions/ack-recovery-tools.sh",
                        "pulsar/cliextensions/ack-recovery-pulsar-admin.nar");
        assertThat(Files.mismatch(brokerHome.resolve(PLUGIN), home.resolve(PLUGIN)))
                .isNegative();
        assertThat(brokerHome.resolve("INSTALL.md"))
                .hasSameBinaryContentAs(Path.of("src/main/broker-texts/INSTALL.md"));
    }

    @Test
    void commandsAndManifestsNameTheVersionAndTheCommit() throws Exception {
        String version = NAME.replace("ack-recovery-", "");
        Ran git = Ran.in(Path.of(".."), "git", "--git-dir=.git", "rev-parse", "--short=8", "HEAD");
        String commit = git.code() == 0 ? git.output().strip() + "(-dirty)?" : "unknown";

        assertThat(List.of(
                        command("--version"),
                        Ran.in(
                                brokerHome,
                                brokerHome.resolve("bin/ack-recovery").toString(),
                                "--version")))
                .allSatisfy(ran -> assertThat(ran.output().strip())
                        .matches("ack-recovery " + version + " \\(commit " + commit + "\\)"));
        assertThat(files(home, "ar"))
                .filteredOn(file -> file.getFileName().toString().startsWith("ack-recovery"))
                .hasSizeGreaterThan(8)
                .allSatisfy(file -> {
                    try (JarFile jar = new JarFile(file.toFile())) {
                        Attributes manifest = jar.getManifest().getMainAttributes();
                        assertThat(manifest.getValue("Implementation-Version")).isEqualTo(version);
                        assertThat(manifest.getValue("Implementation-Commit")).matches(commit);
                    }
                });
    }

    @Test
    void licencesAndSbomListExactlyTheShippedLibraries() throws IOException {
        try (FileSystem plugin = FileSystems.newFileSystem(home.resolve(PLUGIN))) {
            List<Path> nested = files(plugin.getPath("META-INF"), ".jar");

            assertListed(plugin.getPath("META-INF"), nested);
            assertListed(brokerHome, nested);
            assertListed(
                    home,
                    Stream.concat(nested.stream(), files(home, ".jar").stream()).toList());
        }
    }

    private static void assertListed(Path legal, List<Path> jars) throws IOException {
        String licences = Files.readString(legal.resolve("THIRD-PARTY.txt"));
        List<String> listed = new ArrayList<>();
        for (JsonNode library : new ObjectMapper()
                .readTree(Files.readString(legal.resolve("sbom.cdx.json")))
                .get("components")) {
            String name =
                    library.get("name").asText() + ":" + library.get("version").asText();
            assertThat(library.get("licenses")).as(name).isNotEmpty();
            if (!name.startsWith("ack-recovery")) {
                assertThat(licences).contains(name);
                listed.add(name.replace(':', '-'));
            }
        }
        assertThat(jars)
                .map(jar -> jar.getFileName().toString().replaceFirst("(-(linux|osx|windows)-.*)?\\.jar$", ""))
                .filteredOn(name -> !name.startsWith("ack-recovery"))
                .isNotEmpty()
                .hasSameElementsAs(listed);
        assertThat(legal.resolve("LICENSE")).isNotEmptyFile();
        assertThat(legal.resolve("NOTICE")).isNotEmptyFile();
    }

    @Test
    void aSourceCheckoutHasTheSameLibraries() throws IOException {
        assertThat(files(home.resolve("lib"), ".jar"))
                .map(jar -> Path.of("../tools/cli/target/lib").resolve(jar.getFileName()))
                .isNotEmpty()
                .filteredOn(Files::notExists)
                .isEmpty();
    }

    @Test
    void nettyHasOneVersion() throws IOException {
        Pattern netty = Pattern.compile("^netty-.*-(4\\.[\\d.]+)Final");

        assertThat(files(home, ".jar").stream()
                        .flatMap(jar ->
                                netty.matcher(jar.getFileName().toString()).results())
                        .map(version -> version.group(1))
                        .distinct())
                .hasSize(1);
    }

    /** BookKeeper asks for earlier versions, some of which have security advisories. */
    @ParameterizedTest
    @CsvSource({
        "bc-fips, bouncycastle.bc-fips.version",
        "commons-lang3, commons-lang3.version",
        "commons-collections4, commons.collections4.version",
        "grpc-util, grpc.version"
    })
    void librariesHaveTheVersionsOfPulsar(String library, String property) throws IOException {
        String version = Pattern.compile("<" + property + ">(.*)</")
                .matcher(Files.readString(Path.of(System.getProperty("pulsar.pom"))))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        assertThat(home.resolve("lib/" + library + "-" + version + ".jar")).exists();
    }

    @Test
    void everyLinkLeadsToAFileAndHeadingOfTheArchive() {
        assertThat(Links.below(home))
                .hasSizeGreaterThan(50)
                .filteredOn(Links.Link::isDead)
                .isEmpty();
    }

    private static List<Path> files(Path root, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .toList();
        }
    }

    @Test
    void theDemoRunsWithoutMavenAndJdk() throws Exception {
        command("demo").succeeded();
    }

    @Test
    void theSimulationRuns() throws Exception {
        command("simulate", "--logs", "20", "--outage", "1m").succeeded();
    }

    @Test
    void commandsReadTheSettingsFile() throws Exception {
        Path settings = home.resolve("conf/ack-recovery.conf");
        String original = Files.readString(settings);
        Files.writeString(
                settings,
                original.replace(
                        "#ack-recovery.supervisor.max-permits = 32", "ack-recovery.supervisor.max-permits = 0"));
        try {
            Ran simulation = command("simulate", "--logs", "1");

            assertThat(simulation.code()).isEqualTo(1);
            assertThat(simulation.output()).contains("ack-recovery.supervisor.max-permits must be");
        } finally {
            Files.writeString(settings, original);
        }
    }

    /** Otherwise the order of the class path, which is undefined for {@code lib/*}, decides which one is used. */
    @Test
    void noClassIsInTwoJars() throws IOException {
        Map<String, Path> jars = new HashMap<>();
        try (Stream<Path> libraries = Files.list(home.resolve("lib"))) {
            for (Path library : libraries.toList()) {
                try (JarFile jar = new JarFile(library.toFile())) {
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.startsWith("META-INF/"))
                            .filter(name -> !name.matches("(.*/)?(module|package)-info.class"))
                            .forEach(name -> assertThat(jars.put(name, library))
                                    .as(name + " in " + library)
                                    .isNull());
                }
            }
        }
        assertThat(jars).containsKey("io/ackrecovery/cli/AckRecovery.class");
    }

    @Test
    void onlyOneLoggingLibraryIsIncluded() throws IOException {
        try (Stream<Path> libraries = Files.list(home.resolve("lib"))) {
            assertThat(libraries.map(library -> library.getFileName().toString()))
                    .anyMatch(name -> name.startsWith("logback-classic"))
                    .noneMatch(name -> name.startsWith("log4j"));
        }
    }

    @Test
    void theBrokerArchiveHasOnlyTheCommandCheck() throws Exception {
        String command = brokerHome.resolve("bin/ack-recovery").toString();

        Ran withoutPulsar = Ran.in(
                brokerHome,
                command,
                "check",
                "pulsar",
                "--broker-conf",
                "NOTICE",
                "--java-home=" + System.getProperty("java.home"));
        assertThat(withoutPulsar.code()).isEqualTo(2);
        assertThat(withoutPulsar.output()).contains("The check did not finish");

        Ran huge = Ran.in(brokerHome, command, "check", "pulsar", "--broker-conf", PLUGIN);
        assertThat(huge.code()).isEqualTo(1);
        assertThat(huge.output()).contains("limit of 1 MiB");

        assertThat(Ran.in(brokerHome, command, "audit").output())
                .contains("the full release, ack-recovery-VERSION.tar.gz");
    }

    @Test
    void theInitContainersOfTheHelmValuesCopyWhatThePodsMount() throws Exception {
        JsonNode values =
                new ObjectMapper().valueToTree(yaml("pulsar-values.yaml").get(0));
        String version = NAME.replace("ack-recovery-", "");

        for (JsonNode pod : List.of(values.required("broker"), values.required("toolset"))) {
            Path volume = Files.createTempDirectory(folder, "volume");
            for (JsonNode container : pod.get("initContainers")) {
                assertThat(container.get("image").asText())
                        .isIn("ack-recovery:" + version, "ack-recovery-plugin:" + version);
                assertThat(container.at("/resources/limits"))
                        .isNotEmpty()
                        .isEqualTo(container.at("/resources/requests"));
                String mountPath = container.at("/volumeMounts/0/mountPath").asText();
                List<String> command = new ArrayList<>();
                container
                        .get("command")
                        .forEach(word -> command.add(word.asText().replace(mountPath, volume.toString())));
                Ran.in(home, command.toArray(String[]::new)).succeeded();
            }
            assertThat(pod.get("extraVolumeMounts")).isNotEmpty().allSatisfy(mount -> {
                assertThat(volume.resolve(mount.get("subPath").asText())).exists();
                assertThat(mount.toString()).doesNotContain(version);
            });
            assertThat(pod.has("configData"))
                    .as("pods without the files read the ConfigMap too")
                    .isFalse();
        }
    }

    @Test
    void theStepsForHelmAreShippedUnchanged() {
        assertThat(home.resolve("deploy/helm.sh")).isExecutable();
        for (String file : List.of(
                "deploy/helm.sh",
                "deploy/helm.jq",
                "deploy/helm-entries.jq",
                "deploy/helm-checks.jq",
                "deploy/helm-rollout.jq")) {
            assertThat(home.resolve(file)).hasSameBinaryContentAs(Path.of("src/main", file));
        }
    }

    /** Under {@code --reuse-values}, Helm keeps each earlier value that the file omits. */
    @Test
    void theBookieValuesEmptyTheScriptOfEarlierReleases() throws IOException {
        JsonNode values =
                new ObjectMapper().valueToTree(yaml("bookie-values.yaml").get(0));

        assertThat(values.at("/bookkeeper/additionalCommand").textValue()).isEmpty();
        assertThat(values.at("/bookkeeper/configData/ACK_RECOVERY_BEFORE_BOOKIE")
                        .textValue())
                .isEmpty();
    }

    @Test
    void theNodeManifestUsesTheImageOfThisVersion() throws IOException {
        List<Map<String, Object>> documents = yaml("node.yaml");

        assertThat(documents).extracting(document -> document.get("kind")).containsExactly("Deployment", "Service");
        assertThat(documents.get(0).toString()).contains("image=" + NAME.replaceFirst("-(?=\\d)", ":"));
    }

    private static List<Map<String, Object>> yaml(String file) throws IOException {
        List<Map<String, Object>> documents = new ArrayList<>();
        for (Object document :
                new Yaml().loadAll(Files.readString(home.resolve("deploy").resolve(file)))) {
            documents.add(cast(document));
        }
        return documents;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> cast(Object document) {
        return (Map<String, Object>) document;
    }

    /** Runs {@code bin/ack-recovery} with a PATH that contains only Java and {@link #PROGRAMS}. */
    private static Ran command(String... arguments) throws Exception {
        Path path = Files.createTempDirectory(folder, "path");
        Ran.link(path, "java", Path.of(System.getProperty("java.home"), "bin", "java"));
        for (String program : PROGRAMS) {
            Ran.link(path, program, Path.of("/bin", program));
        }
        return Ran.in(
                home,
                Map.of("PATH", path.toString()),
                Stream.concat(Stream.of(home.resolve("bin/ack-recovery").toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
