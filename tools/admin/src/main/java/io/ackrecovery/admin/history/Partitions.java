package io.ackrecovery.admin.history;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How a filter by topic treats partitions. */
public final class Partitions {

    /** To Pulsar, a name with leading zeros or an overflowing index is that of an unrelated topic. */
    private static final Pattern SUFFIX = Pattern.compile("-partition-(0|[1-9]\\d{0,8})$");

    private Partitions() {}

    /** Whether {@code found} is this topic or one of its partitions. */
    public static boolean covers(String topic, @Nullable String found) {
        return found != null
                && (found.equals(topic)
                        || SUFFIX.matcher(found).replaceFirst("").equals(topic));
    }
}
