package io.ackrecovery.log;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps topics to their managed ledgers and back. Pulsar's own class cannot do this for every line: since 4.2 it rejects
 * the names with four parts that 4.0 accepts.
 */
public final class TopicNames {

    private static final String DOMAIN = "persistent";
    private static final String SCHEME = DOMAIN + "://";
    private static final Pattern MANAGED_LEDGER = Pattern.compile("((?:[^/]+/){2,3})persistent/([^/]+)");
    private static final Pattern PARTITION = Pattern.compile("-partition-(0|[1-9]\\d{0,9})\\z");

    /** @param namespace two or three names, each followed by a slash */
    private record Parts(String full, String namespace, String local) {}

    private TopicNames() {}

    /**
     * Completes {@code TOPIC} and {@code TENANT/NAMESPACE/TOPIC} as Pulsar does.
     *
     * @throws IllegalArgumentException if this is not the name of a persistent topic
     */
    public static String fullName(String topic) {
        return parse(topic).full();
    }

    /** @throws IllegalArgumentException if this is not the name of a persistent topic */
    public static String managedLedgerOf(String topic) {
        Parts parts = parse(topic);
        return parts.namespace() + DOMAIN + "/" + encode(parts.local());
    }

    /** Empty if no persistent topic has a managed ledger with this name. */
    public static Optional<String> topicOf(String managedLedger) {
        Matcher parts = MANAGED_LEDGER.matcher(managedLedger);
        return parts.matches() ? decode(parts.group(2)).map(name -> SCHEME + parts.group(1) + name) : Optional.empty();
    }

    /** What follows tenant and namespace in a full name. */
    public static String localName(String topic) {
        return topic.substring(SCHEME.length()).split("/", 3)[2];
    }

    /**
     * The partitioned topic of a partition; any other name is returned unchanged. As in Pulsar, the index is an {@code
     * int} without leading zeros: {@code orders-partition-01} is unrelated to {@code orders}.
     */
    public static String withoutPartition(String topic) {
        Matcher partition = PARTITION.matcher(topic);
        return partition.find() && Long.parseLong(partition.group(1)) <= Integer.MAX_VALUE
                ? topic.substring(0, partition.start())
                : topic;
    }

    /** Without a pattern, because a starting broker calls this dozens of times for each subscription. */
    private static Parts parse(String topic) {
        String full = topic;
        if (!topic.contains("://")) {
            int count = topic.split("/", -1).length;
            full = count == 1 ? SCHEME + "public/default/" + topic : count == 3 ? SCHEME + topic : topic;
        }
        int local = SCHEME.length();
        int levels = 0;
        for (; levels < 3 && full.indexOf('/', local) > local; levels++) {
            local = full.indexOf('/', local) + 1;
        }
        if (!full.startsWith(SCHEME) || levels < 2 || full.substring(local).isBlank()) {
            throw new IllegalArgumentException("the topic must be TOPIC or [persistent://]TENANT/NAMESPACE/TOPIC");
        }
        return new Parts(full, full.substring(SCHEME.length(), local), full.substring(local));
    }

    static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    static Optional<String> decode(String name) {
        try {
            return Optional.of(URLDecoder.decode(name, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException notEncoded) {
            return Optional.empty();
        }
    }
}
