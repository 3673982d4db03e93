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
    private static final Pattern TOPIC = Pattern.compile("(?s)persistent://((?:[^/]+/){2,3}+)(.+)");
    private static final Pattern MANAGED_LEDGER = Pattern.compile("((?:[^/]+/){2,3})persistent/([^/]+)");
    private static final Pattern PARTITION = Pattern.compile("-partition-\\d+\\z");

    private TopicNames() {}

    /**
     * Completes {@code TOPIC} and {@code TENANT/NAMESPACE/TOPIC} as Pulsar does.
     *
     * @throws IllegalArgumentException if this is not the name of a persistent topic
     */
    public static String fullName(String topic) {
        return parse(topic).group();
    }

    /** @throws IllegalArgumentException if this is not the name of a persistent topic */
    public static String managedLedgerOf(String topic) {
        Matcher parts = parse(topic);
        return parts.group(1) + DOMAIN + "/" + encode(parts.group(2));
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

    /** The partitioned topic of a partition; any other name is returned unchanged. */
    public static String withoutPartition(String topic) {
        return PARTITION.matcher(topic).replaceFirst("");
    }

    private static Matcher parse(String topic) {
        String full = topic;
        if (!topic.contains("://")) {
            int count = topic.split("/", -1).length;
            full = count == 1 ? SCHEME + "public/default/" + topic : count == 3 ? SCHEME + topic : topic;
        }
        Matcher parts = TOPIC.matcher(full);
        if (!parts.matches() || parts.group(2).isBlank()) {
            throw new IllegalArgumentException("the topic must be TOPIC or [persistent://]TENANT/NAMESPACE/TOPIC");
        }
        return parts;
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
