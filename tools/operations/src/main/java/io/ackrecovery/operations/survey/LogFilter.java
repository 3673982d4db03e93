package io.ackrecovery.operations.survey;

import io.ackrecovery.log.TopicNames;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Selects logs by patterns. {@code *} matches any text, {@code ?} any single character.
 *
 * @param namespace without the tenant
 * @param topic without tenant and namespace; a partitioned topic includes its partitions; for a log without a
 *     subscription, matches {@code topic-subscription}
 */
public record LogFilter(String tenant, String namespace, String topic) {

    public static final LogFilter ALL = new LogFilter("*", "*", "*");

    /** @throws IllegalArgumentException if a pattern is empty */
    public LogFilter {
        if (tenant.isEmpty() || namespace.isEmpty() || topic.isEmpty()) {
            throw new IllegalArgumentException("tenant, namespace and topic must not be empty");
        }
    }

    /**
     * Also accepts {@code TENANT/NAMESPACE} as the namespace and {@code [persistent://]TENANT/NAMESPACE/TOPIC} as the
     * topic.
     *
     * @throws IllegalArgumentException if a name is malformed, or contradicts another
     */
    public static LogFilter parse(String tenant, String namespace, String topic) {
        LogFilter filter = new LogFilter(tenant, namespace, topic);
        if (namespace.contains("/")) {
            String[] parts = namespace.split("/", -1);
            if (parts.length != 2) {
                throw new IllegalArgumentException("the namespace must be NAMESPACE or TENANT/NAMESPACE");
            }
            filter = new LogFilter(narrower(tenant, parts[0]), parts[1], topic);
        }
        if (!topic.contains("/")) {
            return filter;
        }
        String full = TopicNames.fullName(topic);
        String[] parts = TopicNames.managedLedgerOf(full).split("/");
        return new LogFilter(
                narrower(filter.tenant, parts[0]), narrower(filter.namespace, parts[1]), TopicNames.localName(full));
    }

    private static String narrower(String one, String other) {
        if (other.equals("*")) {
            return one;
        }
        if (glob(one).test(other)) {
            return other;
        }
        throw new IllegalArgumentException("'" + other + "' contradicts '" + one + "'");
    }

    /** The three patterns as the name of a topic. */
    public String pattern() {
        return "persistent://" + tenant + "/" + namespace + "/" + topic;
    }

    static Predicate<String> glob(String glob) {
        String regex = Pattern.quote(glob).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q");
        return Pattern.compile(regex, Pattern.DOTALL).asMatchPredicate();
    }
}
