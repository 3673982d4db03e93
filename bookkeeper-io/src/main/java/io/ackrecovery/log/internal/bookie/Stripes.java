package io.ackrecovery.log.internal.bookie;

import com.google.common.math.IntMath;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.net.BookieId;

/**
 * Neighbouring stripes of a range that are read together: of every {@code step} entries from {@code start} on, the first
 * {@link #width}. Positions are offsets in the range.
 *
 * @param bookies for each stripe, the bookies that store it, the preferred one first
 */
record Stripes(int start, int step, List<List<BookieId>> bookies) {

    /**
     * How many consecutive entries to request at once. A bookie has as many as the write quorum, but only a length
     * without a common divisor with the ensemble gives each bookie its turn.
     */
    static int runLength(int ensemble, int writeQuorum) {
        return IntStream.rangeClosed(1, writeQuorum)
                .filter(length -> IntMath.gcd(length, ensemble) == 1)
                .reduce(1, Math::max);
    }

    int width() {
        return bookies.size();
    }

    boolean contains(int offset) {
        return offset >= start && (offset - start) % step < width();
    }

    List<BookieId> bookiesOf(int offset) {
        return bookies.get((offset - start) % step);
    }

    /** The bookies that have all stripes come first. */
    List<BookieId> all() {
        if (width() == 1) {
            return bookies.get(0);
        }
        List<BookieId> any = bookies.stream().flatMap(List::stream).toList();
        return Stream.concat(any.stream().filter(this::hasAll), any.stream())
                .distinct()
                .toList();
    }

    private boolean hasAll(BookieId bookie) {
        return bookies.stream().allMatch(stripe -> stripe.contains(bookie));
    }
}
