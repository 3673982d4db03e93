package io.ackrecovery.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses the file of {@code --config}. The files that it includes are read by {@link TextFile} too. */
final class SettingsFile implements ConfigIncluder, ConfigIncluderFile {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsFile.class);
    private static final int MAX_BYTES = TextFile.MIB;
    private static final int MAX_DEPTH = 20;
    private static final int MAX_FILES = 100;

    /** The limit for the settings of all files together. The parser's time grows with the square of their number. */
    private static final int MAX_SETTINGS = 5_000;

    private static final List<String> EXTENSIONS = List.of("", ".conf", ".json", ".properties");

    private final Path file;
    private final int depth;
    private final Totals totals;

    private SettingsFile(Path file, int depth, Totals totals) {
        this.file = file;
        this.depth = depth;
        this.totals = totals;
    }

    private static final class Totals {
        private int files;
        private long settings;

        void add(Path file, long itsSettings) {
            files++;
            settings += itsSettings;
            if (files > MAX_FILES || settings > MAX_SETTINGS) {
                throw CommandFailed.usage(
                        "--config %s: exceeds the limit of %d settings in %d files; keep only those that differ from the defaults"
                                .formatted(file, MAX_SETTINGS, MAX_FILES));
            }
        }
    }

    /** @throws ConfigException naming file and line, if the syntax is wrong */
    static Config parse(Path file) {
        return parse(file, 0, new Totals());
    }

    private static Config parse(Path file, int depth, Totals totals) {
        if (depth > MAX_DEPTH) {
            throw CommandFailed.usage("--config " + file + ": includes form a cycle, or are deeper than " + MAX_DEPTH);
        }
        ConfigParseOptions options = ConfigParseOptions.defaults()
                .setSyntaxFromFilename(file.toString())
                .setOriginDescription("--config " + file)
                .setIncluder(new SettingsFile(file, depth, totals));
        String text = TextFile.read("--config", file, MAX_BYTES);
        if (options.getSyntax() == ConfigSyntax.PROPERTIES) {
            totals.add(
                    file,
                    text.lines()
                            .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                            .count());
            return ConfigFactory.parseString(text, options);
        }
        HoconText hocon = new HoconText(text);
        totals.add(file, hocon.settings());
        return ConfigFactory.parseString(
                options.getSyntax() == ConfigSyntax.JSON ? text : hocon.withEmptyValues(), options);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        if (name.matches("(file|https?|jar):.*")) {
            return ConfigFactory.parseString("include " + ConfigUtil.quoteString(name))
                    .root();
        }
        return include(context, file.resolveSibling(name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File included) {
        return include(context, included.toPath());
    }

    private ConfigObject include(ConfigIncludeContext context, Path included) {
        return EXTENSIONS.stream()
                .map(extension -> Path.of(included + extension))
                .filter(Files::isRegularFile)
                .map(found -> parse(found, depth + 1, totals))
                .reduce(Config::withFallback)
                .orElseGet(() -> missing(context, included))
                .root();
    }

    private Config missing(ConfigIncludeContext context, Path included) {
        String message = "--config " + file + ": the included file " + included + " does not exist";
        if (!context.parseOptions().getAllowMissing()) {
            throw CommandFailed.usage(message);
        }
        LOG.warn("Check this setting: {}", message);
        return ConfigFactory.empty();
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return this;
    }
}
