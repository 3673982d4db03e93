package io.ackrecovery.log.internal;

import java.util.concurrent.TimeUnit;

/**
 * The size of one {@link Window}, in entries. It grows while answers are prompt, and falls back to its
 * share of a stock broker's load when requests queue. Queueing lowers the limit no further, because the load of other
 * readers would then make a recovery slower than on a stock broker. Only a refusal or a timeout takes it below the
 * share.
 */
final class Limit {
    static final int MIN = 25;

    /** Two of the smallest reads, so that the bookie has work while an answer travels. */
    static final int MIN_SHARE = 2 * MIN;

    /** Keeps a fast bookie busy. Other readers wait for that many entries if the bookie slows down all at once. */
    static final int MAX = 3_000;

    /** How much longer than the fastest response an answer may take. Other readers of the bookie wait as long. */
    private static final long PROMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The limit grows by one entry for this many that are answered: slowly, since a cache can make a disk look
     * fast.
     */
    private static final int ANSWERS_PER_ENTRY = 8;

    /** Up to here, prompt answers double the limit in each round trip. */
    private static final int DOUBLES_BELOW = 400;

    private long grown;
    private long ceiling = MAX;
    private long fastestResponse = Long.MAX_VALUE;
    private long shrunkAt;

    Limit(long now) {
        shrunkAt = now - 1;
    }

    long get(int share) {
        return Math.min(ceiling, Math.max(share, grown));
    }

    void onAnswered(Turn turn, int share, long now) {
        long took = now - turn.sentAt;
        long growth = (turn.entries() + ANSWERS_PER_ENTRY - 1) / ANSWERS_PER_ENTRY;
        fastestResponse = Math.min(fastestResponse, Math.min(took, turn.firstResponseNanos));
        ceiling = Math.min(MAX, ceiling + growth);
        if (took > fastestResponse + PROMPT_NANOS) {
            if (shrinksFor(turn, now)) {
                grown = Math.max(grown / 2, grown * (fastestResponse + PROMPT_NANOS) / took);
            }
        } else if (turn.testsLimit) {
            grown = Math.min(MAX, get(share) + (get(share) < DOUBLES_BELOW ? turn.entries() : growth));
        }
    }

    void onOverloaded(Turn turn, int share, long now) {
        if (shrinksFor(turn, now)) {
            ceiling = Math.max(MIN, get(share) / 2);
        }
    }

    /** Once per round trip: the requests that were sent before say nothing about the new limit. */
    private boolean shrinksFor(Turn turn, long now) {
        boolean isNews = turn.sentAt - shrunkAt > 0;
        shrunkAt = isNews ? now : shrunkAt;
        return isNews;
    }

    /** After a pause, the bookie may have other work, and other ledgers may not be in its cache. */
    void startOver() {
        grown = 0;
    }
}
