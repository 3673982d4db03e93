package io.ackrecovery.faults;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;

/** Finds bugs in the log of a broker with the plug-in. The application often does not notice them, because a retry or the next fault repairs the damage. */
final class LogChecker {

    private static final Pattern STOPPED = Pattern.compile("Recovery stopped: id=([^,]+),.*(cause=.*)");

    private static final String DAMAGED = TopicName.get(DamagedLog.TOPIC).getPersistenceNamingEncoding();

    /** No fault of the cluster should cause these. */
    private static final Pattern PROGRAMMING_ERROR =
            Pattern.compile("(?:Caused by: )?((?:java|io\\.netty)\\.[\\w.]*(?:Error|"
                    + "(?:NullPointer|ClassCast|IndexOutOfBounds|IllegalState|IllegalArgument|UnsupportedOperation|Arithmetic"
                    + "|ConcurrentModification|NoSuchElement|IllegalReferenceCount)Exception))(?::.*)?");

    /** A line of a stack trace. The method can follow the names of a class loader and a module. */
    private static final Pattern FRAME = Pattern.compile("\\s+at (?:[^(]*/)?([^(]+\\(.*?\\)).*");

    /** An exception in these is the fault of their caller. */
    private static final List<String> LIBRARIES =
            List.of("java.", "jdk.", "io.netty.", "com.google.", "org.apache.commons.", "scala.");

    /** The plug-in, and the classes of Pulsar that work with the state that it recovers. */
    private static final List<String> CHECKED =
            List.of("io.ackrecovery.", "org.apache.pulsar.broker.transaction.", "org.apache.pulsar.transaction.");

    private LogChecker() {}

    /** Takes the log of a broker, with all its starts. Returns equal findings once. */
    static Set<Violation> check(String broker, Stream<String> log) {
        Set<Violation> violations = new LinkedHashSet<>();
        boolean stock = true;
        String thrown = null;
        boolean withoutStore = false;
        for (Iterator<String> lines = log.iterator(); lines.hasNext(); ) {
            String line = lines.next();
            stock = KnownDefects.isStock(line, stock);
            if (stock) {
                thrown = null;
            } else if (line.contains("Recovery stopped")) {
                STOPPED.matcher(line)
                        .results()
                        .filter(stop -> !stop.group(1).startsWith(DAMAGED))
                        .forEach(stop ->
                                violations.add(new Violation(Rule.NEEDLESS_STOP, stop.group(1), stop.group(2), null)));
            } else if (!line.startsWith("\tat ")) {
                thrown = group(PROGRAMMING_ERROR, line);
                withoutStore = line.endsWith("pendingAckStoreFuture\" is null");
            } else if (thrown != null) {
                String method = group(FRAME, line);
                if (isIn(CHECKED, method) && !(withoutStore && isCommitToClosedHandle(lines))) {
                    violations.add(new Violation(Rule.UNEXPECTED_EXCEPTION, broker, thrown + " at " + method, null));
                }
                thrown = isIn(LIBRARIES, method) ? thrown : null;
            }
        }
        return violations;
    }

    /** A known defect of Pulsar: a closed handle does not refuse a commit. Takes the next frame, which is the caller of the failed method. */
    private static boolean isCommitToClosedHandle(Iterator<String> frames) {
        return frames.hasNext() && frames.next().contains("PendingAckHandleImpl.lambda$commitTxn$");
    }

    /** Null if the line does not match. */
    private static String group(Pattern pattern, String line) {
        Matcher found = pattern.matcher(line);
        return found.matches() ? found.group(1) : null;
    }

    private static boolean isIn(List<String> packages, String method) {
        return method != null && packages.stream().anyMatch(method::startsWith);
    }
}
