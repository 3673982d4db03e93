package io.ackrecovery.pulsar;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Tests whether the user of this process can write where a starting broker unpacks files. Creates no folder, because
 * that would belong to this user.
 *
 * @param file the broker's configuration, for messages
 * @param findings receives a status and a message
 */
record FolderCheck(String file, BiConsumer<String, String> findings) {

    static final String USER = System.getProperty("user.name");

    private static final String KEY = "narExtractionDirectory";
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    /** Returns false if the plug-in's classes cannot be loaded. */
    boolean checkTemporaryFolder() {
        if (isWritableFolder(TEMPORARY)) {
            return true;
        }
        findings.accept(
                "error",
                cannotWrite(TEMPORARY)
                        + "correct that folder, or give the broker another one with -Djava.io.tmpdir=FOLDER"
                        + " in PULSAR_EXTRA_OPTS, and this check with the same in JAVA_TOOL_OPTIONS");
        return false;
    }

    /** Takes the archives that the broker must unpack. */
    void checkArchiveFolder(Properties brokerConf, List<File> archives) {
        String configured = brokerConf.getProperty(KEY, "");
        boolean isShared = isShared(brokerConf);
        Path folder =
                (isShared ? TEMPORARY : Path.of(configured)).toAbsolutePath().normalize();
        Optional<Path> obstacle = archives.stream()
                .flatMap(archive -> obstacle(folder.resolve("pulsar-nar/" + archive.getName() + "-unpacked")).stream())
                .findFirst();
        String remedy = isShared
                ? ownFolder()
                : Files.exists(folder)
                        ? "run check as the broker's user, who must own all of " + folder
                        : create(folder);
        if (obstacle.isPresent()) {
            findings.accept("error", cannotWrite(obstacle.get()) + remedy);
        } else if (isShared) {
            findings.accept(
                    "warning",
                    "The broker does not start once another user has created " + folder.resolve("pulsar-nar") + ": "
                            + remedy);
        } else if (USER.equals("root") && !Files.exists(folder)) {
            findings.accept("warning", "Root can create " + folder + ", but the broker's user may not: " + remedy);
        } else {
            findings.accept("ok", "User " + USER + " can unpack archives into " + folder);
        }
    }

    /** For a broker that is yet to get the servlet. It starts without that, so no finding is an error. */
    void adviseArchiveFolder(Properties brokerConf) {
        if (isShared(brokerConf)) {
            findings.accept("warning", "The servlet needs a folder that the broker owns: " + ownFolder());
        }
    }

    private static boolean isShared(Properties brokerConf) {
        return brokerConf.getProperty(KEY, "").isBlank();
    }

    private String ownFolder() {
        return create(Path.of("unpacked").toAbsolutePath()) + " and " + toAdd(file, KEY + "=./unpacked");
    }

    /** Ends with the line, so that it can be copied. */
    static String toAdd(String file, String line) {
        return "add to " + file + " the line: " + line;
    }

    /** Pulsar creates the missing folders, and opens a lock file in the last one for writing at each start. */
    private static Optional<Path> obstacle(Path unpacked) {
        Path existing = unpacked;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!isWritableFolder(existing)) {
            return Optional.of(existing);
        }
        return Stream.ofNullable(unpacked.toFile().listFiles((parent, name) -> name.endsWith(".lock")))
                .flatMap(Stream::of)
                .map(File::toPath)
                .filter(lock -> !Files.isWritable(lock))
                .findFirst();
    }

    private static boolean isWritableFolder(Path folder) {
        return Files.isDirectory(folder) && Files.isWritable(folder) && Files.isExecutable(folder);
    }

    private static String cannotWrite(Path path) {
        return "User " + USER + " cannot write to " + path + ", so a broker under this user would not start: ";
    }

    /** Quotes by itself, because the check runs before the nested jars with {@code Shell} can be loaded. */
    private static String create(Path folder) {
        return "run \"install -d -o BROKER_USER '" + folder.toString().replace("'", "'\\''") + "'\" as root";
    }
}
