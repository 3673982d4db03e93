package io.ackrecovery.operations.bookies;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bookies that have lost a disk, and lack copies on which ledgers count. The numbers are lower bounds, and
 * the ledgers are examples. The components are fields of the JSON of an audit.
 *
 * @param unprotected those that have started without their cookie, and so without the data integrity check
 * @param withoutCopy the ledgers with an entry that no running bookie has returned
 * @param open the ledgers that an unprotected bookie can still get cut, each with its owner
 * @param cut the ledgers that were closed before the last entry of another copy
 * @param notExamined why the search has failed or is impossible; null if it has ended
 */
public record EmptiedBookies(
        List<String> bookies,
        List<String> unprotected,
        int ledgers,
        int withoutCopy,
        List<String> open,
        List<String> cut,
        @Nullable String notExamined) {

    public static final EmptiedBookies NONE =
            new EmptiedBookies(List.of(), List.of(), 0, 0, List.of(), List.of(), null);

    /** The result of each search in a metadata store that cannot show an emptied bookie. */
    public static final EmptiedBookies PROTECTION_OFF = notExamined(
            "this protection is off, because BookKeeper's metadata store does not show the age of cookies, as with etcd");

    public EmptiedBookies {
        bookies = List.copyOf(bookies);
        unprotected = List.copyOf(unprotected);
        open = List.copyOf(open);
        cut = List.copyOf(cut);
    }

    public static EmptiedBookies notExamined(String reason) {
        return new EmptiedBookies(List.of(), List.of(), 0, 0, List.of(), List.of(), reason);
    }

    /** Whether the search is incomplete for a reason that can pass. */
    public boolean hasFailed() {
        return notExamined != null && !equals(PROTECTION_OFF);
    }

    /** What was found, whether or not the search was complete. */
    public EmptiedBookies findings() {
        return new EmptiedBookies(bookies, unprotected, ledgers, withoutCopy, open, cut, null);
    }

    /** Adds what other ledgers have shown. */
    public EmptiedBookies plus(EmptiedBookies other) {
        return new EmptiedBookies(
                union(bookies, other.bookies),
                union(unprotected, other.unprotected),
                ledgers + other.ledgers,
                withoutCopy + other.withoutCopy,
                union(open, other.open),
                union(cut, other.cut),
                notExamined == null ? other.notExamined : notExamined);
    }

    private static List<String> union(List<String> some, List<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().sorted().toList();
    }
}
