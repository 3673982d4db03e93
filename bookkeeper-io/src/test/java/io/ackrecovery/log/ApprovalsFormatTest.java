package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ApprovalsFormatTest {

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void whatIsWrittenIsRead() {
        Set<Character> versions = new HashSet<>();
        for (int run = 0; run < 200; run++) {
            Set<Long> ledgers = new HashSet<>();
            Set<LogPosition> entries = new HashSet<>();
            for (int count = random.nextInt(6); count > 0; count--) {
                long ledger = random.nextLong(1L << random.nextInt(63));
                if (random.nextInt(4) == 0) {
                    ledgers.add(ledger);
                }
                random.longs(random.nextInt(1 << random.nextInt(12)), 0, 1L << random.nextInt(8, 18))
                        .forEach(entry -> entries.add(new LogPosition(ledger, entry)));
            }

            String text = new ApprovedGaps(ledgers, entries).toText();

            entries.removeIf(entry -> ledgers.contains(entry.ledgerId()));
            ApprovedGaps read = ApprovedGaps.parse(text);
            assertThat(read.ledgers()).as("run %d", run).isEqualTo(ledgers);
            assertThat(new HashSet<>(read.entries())).as("run %d", run).isEqualTo(entries);
            assertThat(read.toText()).isEqualTo(text);
            versions.add(text.charAt(0));
        }
        assertThat(versions).containsOnly('1', '2');
    }

    /** The last ids of the ledgers add up to about the limit for packed entries, below or above it. */
    @Test
    void aroundItsLimitsTheTextIsReadableAndApprovesNothingElse() {
        for (int run = 0; run < 12; run++) {
            Map<Long, BitSet> ledgers = new HashMap<>();
            for (long ledger = 0; ledger < 4; ledger++) {
                BitSet entries = new BitSet();
                random.ints(run % 3 == 0 ? 12_000 : 300, 0, 1 << 20).forEach(entries::set);
                entries.set((2 << 20) + random.nextInt(-3, 2));
                ledgers.put(ledger, entries);
            }
            ApprovedGaps approved = new ApprovedGaps(Set.of(), EntrySet.of(ledgers));

            ApprovedGaps read = ApprovedGaps.parse(approved.toText());

            assertThat(approved.covers(read)).as("run %d", run).isTrue();
            assertThat(read.entries().size())
                    .as("run %d", run)
                    .isGreaterThanOrEqualTo(Math.min(approved.entries().size(), 3 * 11_000));
        }
    }

    @Test
    void aDamagedSetIsRefusedOrKeepsItsMeaning() {
        Set<LogPosition> entries = new HashSet<>();
        random.longs(2_000, 0, 5_000).forEach(entry -> entries.add(new LogPosition(9, entry)));
        ApprovedGaps approved = new ApprovedGaps(Set.of(), entries);
        String text = approved.toText();
        assertThat(text).startsWith("2 9=");

        for (int run = 0; run < 500; run++) {
            int at = random.nextInt("2 9=".length(), text.length());
            String damaged = text.substring(0, at)
                    + (random.nextBoolean() ? "" : (char) random.nextInt(' ', '~') + text.substring(at + 1));

            Throwable refusal = catchThrowable(() -> ApprovedGaps.parse(damaged));

            if (refusal == null) {
                assertThat(ApprovedGaps.parse(damaged)).as("run %d", run).isEqualTo(approved);
            } else {
                assertThat(refusal).as("run %d", run).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
