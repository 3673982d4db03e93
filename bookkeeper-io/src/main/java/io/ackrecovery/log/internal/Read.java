package io.ackrecovery.log.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Entries that any of several bookies can serve. Keeps what it has received; {@link ReadWindows} only routes it. */
public interface Read {
    /** How a bookie has answered a {@link Request}. */
    enum Result {
        /** The read needs no other copy. */
        COMPLETE,
        /** The bookie has delivered the entries that it stores, and other copies have the rest. */
        PARTIAL,
        /** The bookie has responded, but entries are missing or damaged. */
        INCOMPLETE,
        /** The queue of the bookie is full. */
        REFUSED,
        /** The connection has failed, or the client has timed out. */
        UNREACHABLE;

        /** Whether a read thread of the bookie has handled the request. */
        public boolean isServed() {
            return this == COMPLETE || this == PARTIAL || this == INCOMPLETE;
        }
    }

    /** A read for whose ledger a copy can be tried with little load. */
    interface Probed extends Read {
        long ledger();

        /**
         * Requests one of the missing entries, and discards it. Unless the request {@link Result#isServed}, the read
         * keeps its failure as that of the copy. Must not block.
         */
        CompletionStage<Result> probe(String copy);
    }

    /** A read from bookies. A bookie serves each ledger on one of its threads, so single ledgers can hang. */
    interface OfLedger extends Probed {}

    /**
     * What the read asks of one bookie.
     *
     * @param bytes an estimate
     * @param messages places that the request takes in the bookie's queue: one for each batch, otherwise one for each
     *     entry
     * @param send must not block. Runs its argument at each response, and completes when none is outstanding
     */
    record Request(int entries, long bytes, int messages, Function<Runnable, CompletionStage<Result>> send) {}

    /** The bookies that have the entries, the preferred one first. Not empty, and always the same. */
    List<String> copies();

    /** A bookie's read-ahead ends at the first entry that it does not store, so it reads no striped ledger ahead. */
    default boolean isStriped() {
        return false;
    }

    /** Whether a request fails in the end if it is not answered. */
    default boolean timesOut() {
        return true;
    }

    /** Called with the monitor of the windows held, so it must have no effect. The request may never be sent. */
    Request requestTo(String copy);
}
