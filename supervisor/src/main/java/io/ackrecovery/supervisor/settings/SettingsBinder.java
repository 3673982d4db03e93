package io.ackrecovery.supervisor.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.internal.DurationText;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads records of settings from a configuration. Each record component is a setting: {@code Duration stalledAfter} is the key {@code
 * stalled-after} in the record's {@link Section}, and {@link Bounds} are its limits. A component that is a record is read from its own
 * section. An {@code int} whose name ends in {@code Bytes} is a size such as 512KiB. A list is a comma-separated string.
 *
 * <p>Each record calls {@link #check(Class, Object...)} in its compact constructor, so that the bounds also apply to values that are not
 * read from a configuration. All methods throw {@link IllegalArgumentException} naming the key and the allowed values.
 */
public final class SettingsBinder {

    /** The configuration path of a record, such as {@code ack-recovery.store}. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface Section {
        String value();
    }

    /**
     * The allowed range, inclusive. Each bound is a value as written in a configuration, or the key of an earlier setting in the same
     * record.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Bounds {
        String min();

        String max() default "2147483647";
    }

    private static final Pattern WORD_START = Pattern.compile("[.-]([a-z])");
    private static final Pattern NUMBER = Pattern.compile("-?\\d");

    private SettingsBinder() {}

    /** Converts a key to one word, for configuration formats without sections: {@code a-b.c} to {@code aBC}. */
    public static String camelCase(String key) {
        return WORD_START.matcher(key).replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
    }

    /** Reads a record, including nested records. Rejects unknown keys in its section. */
    public static <T extends Record> T read(Config config, Class<T> type) {
        Set<String> known = new HashSet<>();
        T settings = read(config, type, known);
        String section = type.getAnnotation(Section.class).value();
        config.getConfig(section).entrySet().stream()
                .map(entry -> section + "." + entry.getKey())
                .filter(key -> !known.contains(key))
                .sorted()
                .findFirst()
                .ifPresent(key -> {
                    throw new IllegalArgumentException(key + " is not a setting");
                });
        return settings;
    }

    /** Reads a boolean setting that is not part of a record. */
    public static boolean flag(Config config, String key) {
        return value(key, config::getBoolean, "true or false");
    }

    /**
     * Checks the {@link Bounds} of a record.
     *
     * @param values of all components, in declaration order
     */
    @SuppressWarnings("unchecked") // Bounds are parsed as the type of the value.
    public static void check(Class<? extends Record> type, Object... values) {
        RecordComponent[] components = type.getRecordComponents();
        Map<String, Object> earlier = new HashMap<>();
        for (int i = 0; i < components.length; i++) {
            RecordComponent component = components[i];
            String key = key(component);
            Bounds bounds = component.getAnnotation(Bounds.class);
            if (bounds != null) {
                Function<String, Comparable<Object>> bound = text -> (Comparable<Object>)
                        (earlier.containsKey(text)
                                ? earlier.get(text)
                                : value(only(key, text), key, component.getType()));
                check(key, (Comparable<Object>) values[i], bound.apply(bounds.min()), bound.apply(bounds.max()));
            }
            earlier.put(dashed(component), values[i]);
        }
    }

    /** Checks bounds that are computed from other settings. */
    public static <T extends Comparable<? super T>> void check(String key, T value, T min, T max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw outOfBounds(key, text(min), text(max), text(value));
        }
    }

    /** Refuses a whole number or a size as it is written, such as 2GiB. The record's own check has only the bytes. */
    private static void checkAsWritten(Config config, String key, Bounds bounds) {
        if (NUMBER.matcher(bounds.min()).lookingAt()
                && NUMBER.matcher(bounds.max()).lookingAt()) {
            double value = number(config, key);
            if (value < number(only(key, bounds.min()), key) || value > number(only(key, bounds.max()), key)) {
                throw outOfBounds(key, bounds.min(), bounds.max(), config.getString(key));
            }
        }
    }

    private static IllegalArgumentException outOfBounds(String key, String min, String max, String value) {
        return new IllegalArgumentException("%s must be from %s to %s: %s".formatted(key, min, max, value));
    }

    private static Config only(String key, String text) {
        return ConfigFactory.parseMap(Map.of(key, text));
    }

    private static <T extends Record> T read(Config config, Class<T> type, Set<String> known) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            Class<?> wanted = components[i].getType();
            if (wanted.isRecord()) {
                values[i] = read(config, wanted.asSubclass(Record.class), known);
            } else {
                known.add(key(components[i]));
                if (wanted == int.class && components[i].isAnnotationPresent(Bounds.class)) {
                    checkAsWritten(config, key(components[i]), components[i].getAnnotation(Bounds.class));
                }
                values[i] = value(config, key(components[i]), wanted);
            }
        }
        try {
            Constructor<T> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException failed) {
            throw failed.getCause() instanceof IllegalArgumentException wrong
                    ? wrong
                    : new IllegalStateException(failed);
        }
    }

    private static Object value(Config config, String key, Class<?> type) {
        if (type == boolean.class) {
            return flag(config, key);
        } else if (type == int.class) {
            return whole(config, key);
        } else if (type == double.class) {
            return value(key, config::getDouble, "a number");
        } else if (type == Duration.class) {
            return value(key, config::getDuration, "a duration such as 500ms or 30s");
        }
        String text = value(key, config::getString, "a text");
        return type == List.class ? list(text) : text;
    }

    private static List<String> list(String commaSeparated) {
        return Arrays.stream(commaSeparated.split(","))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    private static <T> T value(String key, Function<String, T> getter, String expected) {
        try {
            return getter.apply(key);
        } catch (ConfigException.Missing missing) {
            throw new IllegalArgumentException(key + " is missing", missing);
        } catch (ConfigException wrong) {
            throw new IllegalArgumentException(key + " must be " + expected, wrong);
        }
    }

    private static double number(Config config, String key) {
        return key.endsWith("-bytes")
                ? value(key, config::getBytes, "a size such as 512KiB or 1MiB")
                : value(key, config::getDouble, "a whole number");
    }

    private static int whole(Config config, String key) {
        double value = number(config, key);
        if (value != Math.rint(value) || Math.abs(value) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(key + " must be a whole number below 2^31: " + config.getString(key));
        }
        return (int) value;
    }

    private static String key(RecordComponent component) {
        return component.getDeclaringRecord().getAnnotation(Section.class).value() + "." + dashed(component);
    }

    /** Converts {@code stalledAfter} to {@code stalled-after}. */
    private static String dashed(RecordComponent component) {
        return component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }

    /** Formats a value as in a configuration: 250ms, 10s, 5m, 1h, 1d. */
    private static String text(Object value) {
        return value instanceof Duration duration ? DurationText.of(duration) : value.toString();
    }
}
