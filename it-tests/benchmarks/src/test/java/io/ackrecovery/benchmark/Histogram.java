package io.ackrecovery.benchmark;

import java.lang.management.ManagementFactory;
import java.util.Comparator;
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
 * @param classes by name; the lambdas of a class count together
 */
record Histogram(long bytes, Map<String, Count> classes) {

    record Count(long instances, long bytes) {
        Count plus(Count other) {
            return new Count(instances + other.instances, bytes + other.bytes);
        }
    }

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
        Map<String, Count> classes = new HashMap<>();
        Matcher row = ROW.matcher(table);
        while (row.find()) {
            classes.merge(
                    LAMBDA_NUMBER.matcher(row.group(3)).replaceFirst(""),
                    new Count(Long.parseLong(row.group(1)), Long.parseLong(row.group(2))),
                    Count::plus);
            bytes += Long.parseLong(row.group(2));
        }
        return new Histogram(bytes, classes);
    }

    Histogram minus(Histogram other) {
        Map<String, Count> difference = new HashMap<>(classes);
        other.classes.forEach(
                (type, count) -> difference.merge(type, new Count(-count.instances, -count.bytes), Count::plus));
        return new Histogram(bytes - other.bytes, difference);
    }

    /** The classes with the most bytes first. */
    Stream<Map.Entry<String, Count>> withAtLeast(long instances) {
        return classes.entrySet().stream()
                .filter(type -> type.getValue().instances >= instances)
                .sorted(Comparator.comparingLong(type -> -type.getValue().bytes));
    }
}
