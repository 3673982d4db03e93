package io.ackrecovery.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Recognizes in the log of one process that it has not recovered from a lost ZooKeeper session, or has shut down without exiting. Such a server needs a restart,
 * with or without the plug-in. The documentation explains the defects.
 */
final class ServerDefects {

    /** A bookie registers and removes itself, and a broker that has missed changes of a ledger tries to close it. */
    private static final List<String> LOOPS = List.of("was invalidated", "conflict writing metadata");

    /** It is a loop if the last characters of the log have the same line more often than this. */
    private static final int REPETITIONS = 10;

    private static final int LAST_CHARACTERS = 32_768;

    private static final String BOOKIE_CLOSED = "Closed component bookie-server in shutdown hook";
    private static final String WATCH_LOST = "Failed to recreate persistent watch";
    private static final String WATCH_RENEWED = "session has been re-established";
    private static final List<String> SESSION_LOST = List.of("server has expired", "Notifying session is lost");
    private static final String SESSION_REPLACED = "Reconnecting zookeeper";

    /** A client that still tries to renew its watch does so about once per session timeout. */
    private static final Duration RENEWAL = Duration.ofSeconds(20);

    private String last = "";
    /** Null while the client has a watch. */
    private Instant watchLost;
    /** Whether the client has renewed its watch since it last knew that its session was lost. */
    private boolean renewed;

    /** Takes what was logged since the last call, and returns the reason for a restart. */
    Optional<String> check(String added, Instant now) {
        added.lines().forEach(line -> followWatch(line, now));
        last += added;
        if (last.contains(BOOKIE_CLOSED)) {
            return Optional.of("has shut down");
        }
        last = last.substring(Math.max(0, last.length() - LAST_CHARACTERS));
        if (watchLost != null && now.isAfter(watchLost.plus(RENEWAL))) {
            return Optional.of("has lost its watch in ZooKeeper");
        }
        return loops() ? Optional.of("is in an endless loop") : Optional.empty();
    }

    private void followWatch(String line, Instant now) {
        if (line.contains(WATCH_RENEWED)) {
            renewed = true;
            watchLost = null;
        } else if (SESSION_LOST.stream().anyMatch(line::contains)) {
            renewed = false;
        } else if (line.contains(WATCH_LOST) || renewed && line.contains(SESSION_REPLACED)) {
            watchLost = now;
        }
    }

    private boolean loops() {
        return last
                .lines()
                .filter(line -> LOOPS.stream().anyMatch(line::contains))
                .collect(Collectors.groupingBy(line -> line.substring(line.indexOf(' ')), Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> count > REPETITIONS);
    }
}
