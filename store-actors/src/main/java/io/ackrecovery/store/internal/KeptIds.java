package io.ackrecovery.store.internal;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import io.ackrecovery.log.LogPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The transaction numbers of one coordinator that may have been committed although it does not have them: its lost
 * records may have used them, or a jump of its counter has passed them. Topics and subscriptions keep such a
 * transaction open when a low-water mark passes it.
 *
 * <p>The stored text {@code 1 12:0 0-4294967301} means format 1, the gaps before position 12:0, and these numbers.
 *
 * @param gapsEnd the numbers cover all gaps before this position of the log. A load that meets such a gap again must
 *     not add the numbers that were assigned since
 */
public record KeptIds(LogPosition gapsEnd, ImmutableRangeSet<Long> numbers) {

    public static final KeptIds NONE = new KeptIds(new LogPosition(0, 0), ImmutableRangeSet.of());

    private static final Pattern HEAD = Pattern.compile("1 (\\d{1,19}):(-?\\d{1,19})");
    private static final Pattern RANGE = Pattern.compile("\\G (\\d{1,18})-(\\d{1,18})");

    /** The key in the local metadata store. */
    public static String pathOf(long coordinator) {
        return "/ack-recovery/kept-open/" + coordinator;
    }

    /** @throws IllegalArgumentException if the text is not in format 1 */
    public static KeptIds parse(String text) {
        Matcher head = HEAD.matcher(text);
        if (head.lookingAt()) {
            KeptIds kept = new KeptIds(
                    new LogPosition(Long.parseLong(head.group(1)), Long.parseLong(head.group(2))), NONE.numbers);
            Matcher range = RANGE.matcher(text).region(head.end(), text.length());
            int end = head.end();
            while (range.find()) {
                kept = kept.with(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
                end = range.end();
            }
            if (end == text.length()) {
                return kept;
            }
        }
        throw new IllegalArgumentException(
                "it is not in format 1; restore it, or upgrade if a newer release has written it");
    }

    public String text() {
        return "1 " + gapsEnd.ledgerId() + ":" + gapsEnd.entryId()
                + numbers.asRanges().stream()
                        .map(range -> " " + range.lowerEndpoint() + "-" + (range.upperEndpoint() - 1))
                        .collect(Collectors.joining());
    }

    public boolean contains(long number) {
        return numbers.contains(number);
    }

    /** -1 if there is none. */
    public long highest() {
        return numbers.isEmpty() ? -1 : numbers.span().upperEndpoint() - 1;
    }

    /** Only the highest lost number is known: an old transaction can have its end in the gap. */
    public KeptIds withGap(LogPosition end, long highestLost) {
        return end.isAfter(gapsEnd) ? new KeptIds(end, numbers).with(0, highestLost) : this;
    }

    public KeptIds withJump(TransactionCounter from, TransactionCounter to) {
        return with(from.last() + 1, to.last());
    }

    /** Gaps beyond the newest ledger are those of a deleted Pulsar cluster, whose nodes have stayed in the store. */
    public KeptIds upTo(long newestLedger) {
        return gapsEnd.ledgerId() > newestLedger ? new KeptIds(NONE.gapsEnd, numbers) : this;
    }

    public KeptIds withNumbersOf(KeptIds other) {
        return new KeptIds(gapsEnd, numbers.union(other.numbers));
    }

    private KeptIds with(long first, long last) {
        return last < first
                ? this
                : new KeptIds(gapsEnd, numbers.union(ImmutableRangeSet.of(Range.closedOpen(first, last + 1))));
    }
}
