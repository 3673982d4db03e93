package io.ackrecovery.log.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ackrecovery.log.internal.Pace.Speed;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;

/**
 * Limits how many logs with small entries begin to read from one bookie. A read is <i>cold</i> if its log has had none
 * there lately, and the bookie then reads up to 1,000 entries ahead. If all logs began at once, it would evict most of
 * those before their logs ask for them.
 *
 * <p>Unlike {@link Interleaving}, this never stops a log that is reading, and a log counts only for a limited time. So no log
 * waits for the whole replay of a slow one. Guarded by {@link ReadWindows}.
 */
final class ColdReads {
    /** Four small caches keep this much for each of a broker's permits. */
    private static final long NEGLIGIBLE_BYTES = 256 << 10;

    /** A log counts until its ledger ends, but at most for this time. */
    private static final long MAX_TIME = SECONDS.toNanos(10);

    /** A log that has waited so long for late answers no longer counts, because the next log may get prompt ones. */
    private static final long MAX_LATE = SECONDS.toNanos(1);

    /** A log that has had no read for so long in all no longer counts: it waits for its target, its open or memory. */
    private static final long MAX_IDLE = MILLISECONDS.toNanos(500);

    /** After this time without a read, a log no longer counts, and its next read is cold. */
    private static final long MAX_PAUSE = SECONDS.toNanos(3);

    private static final class Start {
        final Pace pace;
        final int sizeClass;
        final long bytes;
        final long at;
        long checkedAt;
        long lateNanos;
        long idleNanos;

        Start(Turn turn, long now) {
            pace = turn.pace;
            sizeClass = turn.sizeClass;
            bytes = turn.readAheadBytes();
            at = now;
            checkedAt = now;
        }
    }

    private final Map<Priority, Start> starts = new HashMap<>();

    /** Weak, because a window does not learn that a log was closed. */
    private final Map<Priority, Long> sentAt = new WeakHashMap<>();

    /** These never count again. Each of their reads can be cold, so together they could keep a younger log out for good. */
    private final Set<Priority> idled = Collections.newSetFromMap(new WeakHashMap<>());

    /**
     * Only logs of a similar size count, so that short logs which keep coming cannot starve a long one.
     *
     * @param places each has room for {@link Interleaving#SHORT_READ_AHEAD_BYTES}
     * @param leastLogs so many may begin whatever their size
     */
    boolean allows(Turn turn, int places, int leastLogs, long now) {
        if (starts.size() < leastLogs || !applies(turn) || !isCold(turn.ticket.priority, now)) {
            return true;
        }
        int logs = 1;
        long bytes = turn.readAheadBytes();
        for (Start start : starts.values()) {
            if (start.sizeClass == turn.sizeClass) {
                logs++;
                bytes += start.bytes;
            }
        }
        return logs <= leastLogs || bytes <= places * Interleaving.SHORT_READ_AHEAD_BYTES;
    }

    private static boolean applies(Turn turn) {
        return turn.readAheadBytes() > NEGLIGIBLE_BYTES && !Interleaving.applies(turn);
    }

    /** Whether one entry is a small part of the read, and makes the bookie read little that it has not read yet. */
    boolean isCheapToProbe(Turn turn, long now) {
        return turn.entries() >= Limit.MIN
                && turn.request.bytes() <= NEGLIGIBLE_BYTES
                && (turn.readAheadBytes() <= NEGLIGIBLE_BYTES || !isCold(turn.ticket.priority, now));
    }

    private boolean isCold(Priority log, long now) {
        Long latest = sentAt.get(log);
        return latest == null || now - latest > MAX_PAUSE;
    }

    void onSent(Turn turn, long now) {
        Priority log = turn.ticket.priority;
        if (applies(turn)) {
            if (isCold(log, now) && !idled.contains(log)) {
                starts.put(log, new Start(turn, now));
            }
            sentAt.put(log, now);
        }
    }

    /** The log's ledger has ended, or its read has failed. Returns whether that can let another log begin. */
    boolean onEnded(Priority log) {
        return starts.remove(log) != null;
    }

    /** @param isReading whether a log has a read. Without one, it waits for its target or for memory */
    void onTick(Predicate<Priority> isReading, long now) {
        starts.entrySet().removeIf(entry -> {
            Start start = entry.getValue();
            if (!isReading.test(entry.getKey())) {
                start.idleNanos += now - start.checkedAt;
            } else if (start.pace.speed() != Speed.PROMPT) {
                start.lateNanos += now - start.checkedAt;
            }
            start.checkedAt = now;
            if (start.idleNanos >= MAX_IDLE) {
                idled.add(entry.getKey());
                return true;
            }
            return start.lateNanos >= MAX_LATE || now - start.at > MAX_TIME || isCold(entry.getKey(), now);
        });
    }
}
