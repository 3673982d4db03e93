package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.compat.UnsupportedPulsar;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.validator.TransactionBatchedWriteValidator;
import org.apache.pulsar.common.configuration.PulsarConfigurationLoader;

/**
 * Makes the checks of a starting broker, without a broker or any connection. {@code ack-recovery check} runs it on the
 * class path of an installation, and reads the lines {@code ack-recovery-check STATUS MESSAGE} up to the status "end".
 */
final class InstallationCheck {

    private static final String FEATURES = "io.ackrecovery.pulsar.runtime.ActiveFeatures";
    private static final String CLIENT_CONF = "conf/client.conf";
    private static final String TOOLS_CONF = "conf/pulsar_tools_env.sh";
    private static final String TOOLS_SCRIPT = "ack-recovery-tools.sh";
    private static final String SERVLET_FOLDER = "./brokerAdditionalServlet";
    private static final String NO_SERVLET = "No servlet, so no diagnose, retry, skip or dashboard: ";
    private static final String NO_COMMANDS = "No pulsar-admin ack-recovery on this host: ";
    private static final int MAX_FILE_BYTES = 1024 * 1024;

    private final ServiceConfiguration conf;
    private final FolderCheck folders;
    private final PrintStream out;

    /** Keeps the plug-in's classes, which would otherwise be unpacked for each check. */
    private final PluginLoader plugin = PluginClasses.loader();

    private InstallationCheck(ServiceConfiguration conf, FolderCheck folders, PrintStream out) {
        this.conf = conf;
        this.folders = folders;
        this.out = out;
    }

    /** Takes the path of broker.conf. Relative paths in it start at the working directory. */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        String file = arguments[0];
        FolderCheck folders = new FolderCheck(file, (status, message) -> print(out, status, message));
        load(file, out).ifPresent(conf -> {
            print(out, "ok", "Read " + Path.of(file).normalize() + " as user " + FolderCheck.USER);
            if (FolderCheck.USER.equals("root")) {
                print(
                        out,
                        "warning",
                        "The broker's rights were not examined, because root can read and write everything."
                                + " Unless the broker runs as root, repeat this with sudo -u BROKER_USER");
            }
            if (folders.checkTemporaryFolder()) {
                new InstallationCheck(conf, folders, out).run();
            }
        });
        print(out, "end", "");
        System.exit(0);
    }

    private static Optional<ServiceConfiguration> load(String file, PrintStream out) {
        try {
            byte[] bytes = bytes(file);
            Properties properties = parse(new ByteArrayInputStream(bytes));
            Properties withoutMark =
                    parse(BOMInputStream.builder().setByteArray(bytes).get());
            if (!properties.keySet().containsAll(withoutMark.keySet())) {
                print(out, "warning", "Pulsar ignores the first line: save " + file + " without a byte-order mark");
            }
            return Optional.of(PulsarConfigurationLoader.create(properties, ServiceConfiguration.class));
        } catch (IOException | RuntimeException unreadable) {
            print(out, "error", "Cannot load " + file + ": " + unreadable.getMessage());
            return Optional.empty();
        }
    }

    /** As Pulsar does: in ISO 8859-1, where a byte-order mark becomes part of the first key. */
    private static Properties parse(InputStream in) throws IOException {
        Properties properties = new Properties();
        properties.load(in);
        return properties;
    }

    private static byte[] bytes(String file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES);
            if (in.read() >= 0) {
                throw new IOException("it is larger than the limit of 1 MiB");
            }
            if (ArrayUtils.contains(bytes, (byte) 0)) {
                throw new IOException("Pulsar cannot read UTF-16 or binary files; save it as ASCII or ISO 8859-1");
            }
            return bytes;
        }
    }

    private void run() {
        checkPulsarSettings();
        if (!conf.isTransactionCoordinatorEnabled()) {
            String value = conf.getProperties().getProperty("transactionCoordinatorEnabled");
            String reason =
                    value == null || value.equals("false") ? "" : ", because Pulsar reads '" + value + "' as false";
            print(
                    out,
                    "error",
                    "The broker would not load the plug-in" + reason
                            + ": set transactionCoordinatorEnabled=true, alone on its line");
        }
        Stream.of(Provider.values()).forEach(this::checkProvider);
        if (Stream.of(Provider.values()).noneMatch(provider -> provider.isOurs(conf))) {
            print(out, "error", "No provider is the plug-in's: set at least one");
        }
        UnsupportedPulsar.warning(PulsarVersion.getVersion()).ifPresent(untested -> print(out, "warning", untested));
        checkTools();
        checkSettings();
        checkServlet();
        checkAdminCommands();
    }

    private void checkPulsarSettings() {
        if (StringUtils.isBlank(conf.getClusterName())) {
            // No error, because an image gets its cluster name only when a container starts.
            print(out, "warning", "clusterName is empty: set it before the broker starts");
            conf.setClusterName("unknown");
        }
        try {
            PulsarConfigurationLoader.isComplete(conf);
            TransactionBatchedWriteValidator.validate(conf);
        } catch (IllegalArgumentException invalid) {
            print(out, "error", "Pulsar would not start: " + invalid.getMessage());
        }
    }

    private void checkProvider(Provider provider) {
        String name = provider.configuredClass(conf);
        String remedy = "set " + provider.key() + "=" + provider.ownClass();
        try {
            Class<?> type = Class.forName(name, false, getClass().getClassLoader());
            if (!provider.isOurs(conf)) {
                // One of our other providers would not fit the broker's interface.
                print(
                        out,
                        name.startsWith("io.ackrecovery.") ? "error" : "off",
                        "No supervised " + provider.recovery() + ": " + remedy);
                return;
            }
            type.getConstructor().newInstance();
            print(
                    out,
                    "ok",
                    "Pulsar " + PulsarVersion.getVersion() + " has all members for the " + provider.recovery());
            provider.obstacle(conf)
                    .ifPresent(setting -> print(
                            out,
                            "warning",
                            "No supervised " + provider.recovery() + " with " + setting
                                    + (setting.equals(Provider.KAFKA)
                                            ? ", except for topics with stored skips or losses, and marked ones"
                                            : "")
                                    + "; repair refuses to run"));
            Compatibility.ofBroker()
                    .unsupportedParts(provider.recovery())
                    .forEach(part -> print(out, "warning", "No " + part));
        } catch (InvocationTargetException refused) {
            print(out, "error", ExceptionUtils.getMessage(refused.getCause()));
        } catch (ReflectiveOperationException | LinkageError missing) {
            print(out, "error", "Cannot load " + name + " (" + missing + "): " + remedy);
        }
    }

    private void checkTools() {
        try {
            plugin.links().unsupportedTools().forEach(tool -> print(out, "warning", "No " + tool));
        } catch (ReflectiveOperationException | LinkageError broken) {
            print(out, "error", "Cannot check the tools: " + ExceptionUtils.getRootCauseMessage(broken));
        }
    }

    @SuppressWarnings("unchecked") // The plug-in's class is not known here.
    private void checkSettings() {
        try {
            Object features = plugin.loadClass(FEATURES).getConstructor().newInstance();
            String active = ((BiFunction<ServiceConfiguration, Consumer<String>, String>) features)
                    .apply(conf, warning -> print(out, "warning", warning));
            print(out, "ok", "Settings: " + active);
        } catch (IllegalArgumentException invalid) {
            print(out, "error", "Invalid setting: " + invalid.getMessage());
        } catch (IllegalStateException ofCluster) {
            print(out, "error", String.valueOf(ofCluster.getMessage()));
        } catch (ReflectiveOperationException | LinkageError broken) {
            print(out, "error", "Cannot check the settings: " + broken);
        }
    }

    private void checkServlet() {
        ExtensionCheck servlets = ExtensionCheck.ofServlets(conf.getProperties());
        List<String> problems = servlets.problems();
        if (!problems.isEmpty()) {
            problems.forEach(problem -> print(out, "error", "Pulsar would not start, because " + problem));
        } else if (!servlets.listsOurs()) {
            adviseServlet(servlets);
        } else if (!Provider.SUBSCRIPTIONS.isOurs(conf)) {
            print(out, "error", "The admin API needs the plug-in as " + Provider.SUBSCRIPTIONS.key());
        } else if (servlets.folder() == null) {
            print(
                    out,
                    "error",
                    "The broker lacks the servlet archive: set " + servlets.folderKey() + "=" + SERVLET_FOLDER);
        } else {
            print(out, "ok", "The admin API is installed");
            folders.checkArchiveFolder(conf.getProperties(), servlets.ourArchives());
        }
    }

    /** Names all that is missing at once, because each further round would cost a restart. */
    private void adviseServlet(ExtensionCheck servlets) {
        adviseArchive(NO_SERVLET, servlets.orInFolder(SERVLET_FOLDER), "brokerAdditionalServlet");
        if (!Provider.SUBSCRIPTIONS.isOurs(conf)) {
            adviseLine(
                    NO_SERVLET, folders.file(), Provider.SUBSCRIPTIONS.key() + "=" + Provider.SUBSCRIPTIONS.ownClass());
        }
        if (servlets.folder() == null) {
            adviseLine(NO_SERVLET, folders.file(), servlets.folderKey() + "=" + SERVLET_FOLDER);
        }
        adviseLine(NO_SERVLET, folders.file(), servlets.lineWithOurs());
        folders.adviseArchiveFolder(conf.getProperties());
    }

    /** Pulsar does not start with a name that has no archive. */
    private void adviseArchive(String problem, ExtensionCheck extensions, String inRelease) {
        if (extensions.ourArchives().isEmpty()) {
            print(
                    out,
                    "warning",
                    problem + "first copy the files of the release's pulsar/" + inRelease + " to "
                            + extensions.folder());
        }
    }

    private void adviseLine(String problem, String file, String line) {
        print(out, "warning", problem + FolderCheck.toAdd(file, line));
    }

    /** Reports no error, because the broker does not read client.conf. */
    private void checkAdminCommands() {
        try {
            ExtensionCheck commands = ExtensionCheck.ofCommands(
                    new File(CLIENT_CONF).isFile()
                            ? parse(new ByteArrayInputStream(bytes(CLIENT_CONF)))
                            : new Properties());
            List<String> problems = commands.problems();
            if (!problems.isEmpty()) {
                problems.forEach(problem -> print(out, "warning", "pulsar-admin would not start, because " + problem));
            } else if (commands.listsOurs()) {
                print(out, "ok", "pulsar-admin ack-recovery is installed");
                checkToolsScript(commands, "pulsar-admin works only for its first user: ");
            } else {
                adviseArchive(NO_COMMANDS, commands, "cliextensions");
                adviseLine(NO_COMMANDS, CLIENT_CONF, commands.lineWithOurs());
                checkToolsScript(commands, NO_COMMANDS);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            print(out, "warning", "Cannot load " + CLIENT_CONF + ": " + unreadable.getMessage());
        }
    }

    private void checkToolsScript(ExtensionCheck commands, String problem) {
        File script = new File(commands.folder(), TOOLS_SCRIPT);
        List<String> lines = toolsConf();
        if (lines.stream().anyMatch(line -> line.contains("-Dnar.extraction.tmpdir="))) {
            return;
        }
        if (lines.stream().noneMatch(line -> line.contains(TOOLS_SCRIPT))) {
            String path = (script.isAbsolute() ? "" : "$PULSAR_HOME/") + script;
            adviseLine(problem, TOOLS_CONF, "source \"" + path + "\"");
        }
        if (!script.canRead()) {
            print(
                    out,
                    "warning",
                    problem + "copy " + TOOLS_SCRIPT + " of the release to " + script + ", readable for all");
        }
    }

    /** The lines that are no comments. Pulsar's tools run without that file too. */
    private static List<String> toolsConf() {
        try {
            return new String(bytes(TOOLS_CONF), StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> !line.strip().startsWith("#"))
                    .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private static void print(PrintStream out, String status, String message) {
        out.println("ack-recovery-check " + status + " " + message.replaceAll("\\p{Cc}+", " "));
    }
}
