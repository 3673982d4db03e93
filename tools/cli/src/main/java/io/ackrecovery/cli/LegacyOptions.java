package io.ackrecovery.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The deprecated options, which no help text shows; CHANGELOG.md lists them. */
final class LegacyOptions {

    private static final Logger LOG = LoggerFactory.getLogger(LegacyOptions.class);
    private static final String PASSWORD = "ACK_RECOVERY_LEDGER_PASSWORD";
    private static final String SHARDS = "--shard K/N in each process, then --merge";

    @Option(names = "--metadata-config", hidden = true)
    private Optional<Path> metadataConfig = Optional.empty();

    @Option(names = "--client-config", hidden = true)
    private Optional<Path> clientConfig = Optional.empty();

    @Option(names = "--bookkeeper-url", hidden = true)
    private Optional<String> bookkeeperUrl = Optional.empty();

    /** Lets the commands translate their former options before they parse them. */
    static CommandLine addTo(CommandLine root) {
        for (String command : List.of("demo", "node", "simulate")) {
            preprocess(root, command, args -> args.replaceAll(LegacyOptions::withLogs));
        }
        preprocess(root, "audit", args -> {
            if (args.contains("--worker")) {
                throw new ParameterException(root.getSubcommands().get("audit"), "--worker was removed; use " + SHARDS);
            }
            if (args.remove("--cluster")) {
                warn("--cluster now reads all logs in this process", SHARDS);
            }
        });
        return root;
    }

    /** Sets the properties of broker.conf that have replaced the options for the connection. */
    void applyTo(Properties conf, Map<String, String> environment) {
        metadataConfig.ifPresent(file -> {
            if (Files.isDirectory(file) || !Files.isReadable(file)) {
                throw CommandFailed.usage("--metadata-config " + file + ": must be a readable file");
            }
            set(conf, "--metadata-config", "metadataStoreConfigPath", file.toString());
        });
        clientConfig.ifPresent(file -> {
            BrokerConfFile.properties("--client-config", file)
                    .forEach((key, value) -> conf.put("bookkeeper_" + key, value));
            warn("--client-config", "--broker-conf with the prefix bookkeeper_ before each key");
        });
        bookkeeperUrl.ifPresent(url -> set(conf, "--bookkeeper-url", "bookkeeperMetadataServiceUri", url));
        if (environment.containsKey(PASSWORD)) {
            set(conf, PASSWORD, "managedLedgerPassword", environment.get(PASSWORD));
        }
    }

    private static void preprocess(CommandLine root, String command, Consumer<List<String>> change) {
        CommandLine subcommand = Objects.requireNonNull(root.getSubcommands().get(command), command);
        subcommand.getCommandSpec().preprocessor((args, spec, option, info) -> {
            change.accept(args);
            return false;
        });
    }

    private static String withLogs(String argument) {
        if (!argument.matches("--stores(=.*)?")) {
            return argument;
        }
        warn("--stores", "--logs");
        return argument.replaceFirst("--stores", "--logs");
    }

    private static void set(Properties conf, String option, String key, String value) {
        conf.setProperty(key, value);
        warn(option, "--broker-conf with " + key);
    }

    private static void warn(String former, String current) {
        LOG.warn("Deprecated option: {}; use {}", former, current);
    }
}
