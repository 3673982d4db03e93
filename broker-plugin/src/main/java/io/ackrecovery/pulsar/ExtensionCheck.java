package io.ackrecovery.pulsar;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.pulsar.common.util.ObjectMapperFactory;
import org.jspecify.annotations.Nullable;

/**
 * Compares a setting that lists extensions with the archives in their folder. Pulsar does not start if one name has no
 * archive. Pulsar's own search is not used, because it unpacks the archives into a folder that the broker must own.
 *
 * @param names split as Pulsar splits them: spaces and empty names count
 * @param folder null if it is not set; Pulsar then ignores the names
 * @param definition the name of the YAML file in which an archive declares its extension
 */
record ExtensionCheck(
        String key,
        List<String> names,
        String folderKey,
        @Nullable String folder,
        String definition) {

    private static final String OURS = "ack-recovery";
    private static final int MAX_PROBLEMS = 10;
    private static final int MAX_DEFINITION_BYTES = 64 * 1024;

    static ExtensionCheck ofServlets(Properties brokerConf) {
        String key = effective(brokerConf, "additionalServlets", "proxyAdditionalServlets");
        String folderKey = effective(brokerConf, "additionalServletDirectory", "proxyAdditionalServletDirectory");
        String names = brokerConf.getProperty(key);
        return new ExtensionCheck(
                key,
                names == null ? List.of() : List.of(names.split(",")),
                folderKey,
                brokerConf.getProperty(folderKey),
                "additional_servlet");
    }

    static ExtensionCheck ofCommands(Properties clientConf) {
        String key = "customCommandFactories";
        String folderKey = "cliExtensionsDirectory";
        String names = clientConf.getProperty(key, "");
        return new ExtensionCheck(
                key,
                names.isEmpty() ? List.of() : List.of(names.split(",")),
                folderKey,
                clientConf.getProperty(folderKey, "cliextensions"),
                "command_factory");
    }

    private static String effective(Properties conf, String key, String formerKey) {
        return !conf.containsKey(key) && conf.containsKey(formerKey) ? formerKey : key;
    }

    boolean listsOurs() {
        return names.stream().map(String::strip).anyMatch(OURS::equals);
    }

    /** The setting with our name after the present names. */
    String lineWithOurs() {
        return key + "="
                + Stream.concat(names.stream().filter(name -> !name.isBlank()), Stream.of(OURS))
                        .collect(Collectors.joining(","));
    }

    /** The same, with this folder if none is set. */
    ExtensionCheck orInFolder(String usual) {
        return folder == null ? new ExtensionCheck(key, names, folderKey, usual, definition) : this;
    }

    List<File> ourArchives() {
        return archives()
                .filter(archive -> declaredName(archive).equals(Optional.of(OURS)))
                .toList();
    }

    private Stream<File> archives() {
        return Stream.ofNullable(folder)
                .map(path -> new File(path).getAbsoluteFile().listFiles((parent, name) -> name.endsWith(".nar")))
                .flatMap(Stream::ofNullable)
                .flatMap(Stream::of);
    }

    /** Each reason why Pulsar would not start, with its remedy. */
    List<String> problems() {
        if (folder == null) {
            return List.of();
        }
        List<String> installed =
                archives().flatMap(archive -> declaredName(archive).stream()).toList();
        return names.stream()
                .filter(name -> !installed.contains(name) || isRepeated(name))
                .limit(MAX_PROBLEMS)
                .map(this::problem)
                .distinct()
                .toList();
    }

    private boolean isRepeated(String name) {
        return names.indexOf(name) != names.lastIndexOf(name);
    }

    private String problem(String name) {
        if (name.isBlank()) {
            return key + (names.size() == 1 ? " is empty: delete the line" : " has an empty name: remove its comma");
        }
        if (!name.equals(name.strip())) {
            return "spaces in " + key + " count as part of a name: remove them";
        }
        if (isRepeated(name)) {
            return key + " lists '" + name + "' more than once: keep one";
        }
        return "%s=%s has no readable archive for '%s': copy it there, or correct %s"
                .formatted(folderKey, folder, name, key);
    }

    /** Empty for a damaged archive, which Pulsar ignores too. */
    private Optional<String> declaredName(File archive) {
        try (ZipFile zip = new ZipFile(archive)) {
            String path = "META-INF/services/" + definition;
            ZipEntry entry = Optional.ofNullable(zip.getEntry(path + ".yml")).orElse(zip.getEntry(path + ".yaml"));
            if (entry == null) {
                return Optional.empty();
            }
            byte[] yaml = zip.getInputStream(entry).readNBytes(MAX_DEFINITION_BYTES);
            return Optional.ofNullable(ObjectMapperFactory.getYamlMapper()
                    .reader()
                    .readTree(yaml)
                    .path("name")
                    .textValue());
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
