package io.ackrecovery.supervisor.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Prepares settings as people write them for {@link SettingsBinder}. Letter case, quotes and spaces do not matter in
 * values other than texts, and an empty value means the default.
 *
 * @param reference the default of each setting, which shows its type
 * @param naming turns a key into its name in messages
 * @param warnings receives what may not have the intended effect; never the value of a text, which can be a secret
 */
public record GivenSettings(Config reference, UnaryOperator<String> naming, Consumer<String> warnings) {

    private static final Pattern DURATION = Pattern.compile("\\d+(ms|s|m|h|d)");
    private static final Pattern NUMBER = Pattern.compile("\\+?\\d+(\\.\\d*)?");
    private static final Pattern SIZE = Pattern.compile("([\\d.]+) *([kmg])(i?)b");
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");

    private static final int KIB = 1024;
    private static final String MAX_ATTEMPTS = "ack-recovery.cluster.max-attempts";
    private static final String FALLBACK_PERMITS = "ack-recovery.cluster.fallback-permits";

    /** With a few bytes, these only make replays slow. */
    private static final Set<String> WORK_AT_ANY_SIZE =
            Set.of("ack-recovery.log.pipeline-bytes", "ack-recovery.store.max-batch-bytes");

    /**
     * Unknown keys and invalid values are kept, for the caller to reject.
     *
     * @throws IllegalArgumentException for a size without a unit that is too small to work
     */
    public Config clean(Map<String, ConfigValue> given) {
        Config clean = ConfigFactory.empty();
        for (Map.Entry<String, ConfigValue> setting : new TreeMap<>(given).entrySet()) {
            Optional<ConfigValue> value = clean(setting.getKey(), setting.getValue());
            if (value.isPresent()) {
                clean = clean.withValue(setting.getKey(), value.get());
            }
        }
        return withFittingFallback(clean);
    }

    /** A max-attempts below the default of fallback-permits is valid by itself, although it bounds that setting. */
    private Config withFittingFallback(Config given) {
        if (!given.hasPath(MAX_ATTEMPTS) || given.hasPath(FALLBACK_PERMITS)) {
            return given;
        }
        String attempts = given.getValue(MAX_ATTEMPTS).unwrapped().toString();
        if (!attempts.matches("[1-9]") || Integer.parseInt(attempts) >= reference.getInt(FALLBACK_PERMITS)) {
            return given;
        }
        warnings.accept("%s is 1 instead of its default, which is above %s"
                .formatted(naming.apply(FALLBACK_PERMITS), naming.apply(MAX_ATTEMPTS)));
        return given.withValue(FALLBACK_PERMITS, ConfigValueFactory.fromAnyRef(1));
    }

    private Optional<ConfigValue> clean(String key, ConfigValue value) {
        if (!reference.hasPath(key) || reference.getValue(key) instanceof ConfigObject) {
            return Optional.of(value);
        }
        String text = text(value);
        String standard = text(reference.getValue(key));
        if (text.isBlank() || text.equals("\"\"")) {
            return standard.isEmpty() ? Optional.of(with(value, "")) : Optional.empty();
        }
        boolean isDuration = DURATION.matcher(standard).matches();
        boolean isSize = key.endsWith("-bytes");
        if (!isDuration && !isSize && reference.getValue(key).valueType() == ConfigValueType.STRING) {
            return Optional.of(with(value, text));
        }
        String plain = QUOTED.matcher(text.replaceAll("\\h", " ").strip())
                .replaceFirst("$2")
                .toLowerCase(Locale.ROOT);
        if (isDuration && NUMBER.matcher(plain).matches()) {
            warnings.accept("%1$s=%2$s has no unit and is read as %2$s milliseconds; write %2$sms or %2$ss"
                    .formatted(naming.apply(key), plain));
        }
        if (isSize && plain.matches("\\+?\\d{1,9}")) {
            checkBytes(key, Integer.parseInt(plain), standard);
        }
        return Optional.of(with(value, isSize ? size(plain) : plain));
    }

    private void checkBytes(String key, int bytes, String standard) {
        if (bytes == 0 || bytes >= KIB) {
            return;
        }
        String unit = standard.endsWith("KiB") ? "KiB" : "MiB";
        String message = "%1$s=%2$d has no unit and means %2$d bytes, which is too small; you probably mean %2$d%3$s"
                .formatted(naming.apply(key), bytes, unit);
        if (!WORK_AT_ANY_SIZE.contains(key)) {
            throw new IllegalArgumentException(message);
        }
        warnings.accept(message);
    }

    private static String text(ConfigValue value) {
        if (value instanceof ConfigList list) {
            return list.stream().map(GivenSettings::text).collect(Collectors.joining(","));
        }
        // Only getString keeps a number as it was written, such as a token with leading zeros.
        return value.valueType() == ConfigValueType.NUMBER
                ? value.atKey("number").getString("number")
                : String.valueOf(value.unwrapped());
    }

    /** HOCON knows one spelling of each unit: kB, MB, KiB, MiB. */
    private static String size(String lowerCase) {
        Matcher size = SIZE.matcher(lowerCase.endsWith("i") ? lowerCase + "b" : lowerCase);
        if (!size.matches()) {
            return lowerCase;
        }
        return size.group(1) + (size.group(2).toUpperCase(Locale.ROOT) + size.group(3) + "B").replace("KB", "kB");
    }

    private static ConfigValue with(ConfigValue value, String text) {
        return ConfigValueFactory.fromAnyRef(text).withOrigin(value.origin());
    }
}
