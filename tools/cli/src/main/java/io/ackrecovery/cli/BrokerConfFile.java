package io.ackrecovery.cli;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the file of {@code --broker-conf}, with what a broker derives from the folder in which it runs. */
final class BrokerConfFile {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerConfFile.class);
    private static final String OPTION = "--broker-conf";
    private static final int MAX_BYTES = TextFile.MIB;
    private static final String URL = "metadataStoreUrl";
    private static final String ROCKSDB = "rocksdb:";
    private static final Pattern FILE_KEY = Pattern.compile("metadataStoreConfigPath|bookkeeperTLS\\w+Path"
            + "|bookkeeper_(tlsCertificatePath|(tls|client)(Key|Trust)Store(PasswordPath)?)");

    /** The plug-in's settings that decide whether a log loads, without punctuation. */
    private static final Pattern VERDICT_KEY =
            Pattern.compile("(?i)ackRecovery(SkipLostData|SupervisorMaxGaps|Store(Open|Read)Timeout)");

    private BrokerConfFile() {}

    static Properties read(Path file) {
        Properties conf = properties(file);
        Set<String> unused = new TreeSet<>();
        for (String key : conf.stringPropertyNames()) {
            String value = conf.getProperty(key).strip();
            if (key.equals(URL) && value.startsWith(ROCKSDB)) {
                conf.setProperty(key, ROCKSDB + locate(file, value.substring(ROCKSDB.length())));
            } else if (FILE_KEY.matcher(key).matches()) {
                conf.setProperty(key, locate(file, value));
            } else if (canChangeVerdict(key, value)) {
                unused.add(key);
            }
        }
        if (!unused.isEmpty()) {
            LOG.warn(
                    "Check this setting: {} in {} apply only to the broker, so this command can judge a log"
                            + " differently; pass --skip-lost-data to audit, and other settings with --set",
                    unused,
                    file);
        }
        return conf;
    }

    private static boolean canChangeVerdict(String key, String value) {
        return VERDICT_KEY.matcher(key.replaceAll("[-_.]", "")).matches()
                && !value.isEmpty()
                && !value.equalsIgnoreCase("false");
    }

    /** Reads the file in ISO 8859-1, as Pulsar does: otherwise a password with non-ASCII letters would differ. */
    private static Properties properties(Path file) {
        Properties conf = new Properties();
        try {
            conf.load(new StringReader(TextFile.read(OPTION, file, MAX_BYTES, StandardCharsets.ISO_8859_1)));
            return conf;
        } catch (IOException | IllegalArgumentException e) {
            throw CommandFailed.usage(OPTION + " " + file + ": " + e.getMessage());
        }
    }

    /** The file of a standalone Pulsar does not name its metadata store. */
    static void addStandaloneMetadata(Path file, Properties conf) {
        boolean standalone = file.endsWith("standalone.conf")
                || conf.getProperty("clusterName", "").strip().equals("standalone");
        if (!standalone || !(conf.getProperty(URL, "") + conf.getProperty("zookeeperServers", "")).isBlank()) {
            return;
        }
        // Pulsar prefers this folder too. ZooKeeper's port is not in the file, and another Pulsar may have 2181.
        if (Files.isDirectory(home(file).resolve("data/standalone/zookeeper"))) {
            throw CommandFailed.usage(
                    OPTION + " " + file + ": this standalone Pulsar uses ZooKeeper; while it runs, name"
                            + " its address, by default with --metadata-url zk:127.0.0.1:2181");
        }
        Path metadata = home(file).resolve("data/metadata");
        if (!Files.isDirectory(metadata)) {
            throw CommandFailed.usage(OPTION + " " + file + ": the metadata of this standalone Pulsar is not in "
                    + metadata + "; name its folder with --metadata-url rocksdb:PATH");
        }
        conf.setProperty(URL, ROCKSDB + metadata);
    }

    /** A path that does not exist in Pulsar's folder stays relative to the working directory. */
    private static String locate(Path file, String path) {
        File inHome = new File(home(file).toFile(), path);
        return !path.isEmpty() && !new File(path).isAbsolute() && inHome.exists() ? inHome.getPath() : path;
    }

    /** Pulsar runs in the folder above {@code conf}. A copy of the file elsewhere does not show where that is. */
    private static Path home(Path file) {
        Path folder = file.toAbsolutePath().normalize().getParent();
        return folder != null && folder.endsWith("conf")
                ? folder.resolve("..").normalize()
                : Path.of("").toAbsolutePath();
    }
}
