package io.ackrecovery.benchmark;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The live objects of a process. Unlike the used heap, they do not depend on the collector.
 *
 * @param instances by class; the lambdas of a class count together
 */
record Histogram(long bytes, Map<String, Long> instances) {
    private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");
    private static final Pattern LAMBDA_NUMBER = Pattern.compile("(\\$\\d+)?/0x.*");

    /** Pauses the process for a full collection. */
    static Histogram take() throws JMException {
        String table = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        long bytes = 0;
        Map<String, Long> instances = new HashMap<>();
        Matcher row = ROW.matcher(table);
        while (row.find()) {
            instances.merge(
                    LAMBDA_NUMBER.matcher(row.group(3)).replaceFirst(""), Long.valueOf(row.group(1)), Long::sum);
            bytes += Long.parseLong(row.group(2));
        }
        return new Histogram(bytes, instances);
    }

    Histogram minus(Histogram other) {
        Map<String, Long> difference = new HashMap<>(instances);
        other.instances.forEach((type, count) -> difference.merge(type, -count, Long::sum));
        return new Histogram(bytes - other.bytes, difference);
    }

    /** The most frequent first. */
    Stream<Map.Entry<String, Long>> withAtLeast(long count) {
        return instances.entrySet().stream()
                .filter(type -> type.getValue() >= count)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed());
    }
}
