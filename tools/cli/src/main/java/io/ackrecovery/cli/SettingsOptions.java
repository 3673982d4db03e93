package io.ackrecovery.cli;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Options of all commands: settings and verbosity. */
public final class SettingsOptions {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:ACK_RECOVERY_CONFIG}",
            description = "Settings file in HOCON format.")
    private Path config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            showDefaultValue = Visibility.NEVER,
            description = "Override one setting. Can be repeated.")
    private List<String> set = new ArrayList<>();

    @Option(names = "--verbose", description = "Show retries, debug messages, library warnings and stack traces.")
    private boolean verbose;

    /** Whether {@code --verbose} is set. The command calls {@link Logging#verbose()} after it has validated its options. */
    public boolean isVerbose() {
        return verbose;
    }

    /** Loads the settings, see {@link Settings#load}. */
    public Config load(Config defaults) {
        return Settings.load(config, set, defaults);
    }

    /** @param options KEY=VALUE pairs from other options; they override the file, and {@code --set} overrides them */
    public Config load(Config defaults, List<String> options) {
        return Settings.load(
                config, Stream.concat(options.stream(), set.stream()).toList(), defaults);
    }
}
