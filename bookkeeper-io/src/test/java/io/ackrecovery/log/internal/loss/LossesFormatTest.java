package io.ackrecovery.log.internal.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LossesFormatTest {

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void whatIsWrittenIsRead() {
        for (int run = 0; run < 300; run++) {
            Losses losses = losses();

            assertThat(LossesFormat.read(LossesFormat.write(losses)))
                    .as("run %d", run)
                    .isEqualTo(losses);
        }
    }

    /** Ledger ids have no checksum, so damage can move a set to another ledger. */
    @Test
    void damageIsRefusedOrChangesNoSetOfEntries() {
        for (int run = 0; run < 1_000; run++) {
            Losses losses = losses();
            byte[] whole = LossesFormat.write(losses);
            byte[] damaged =
                    Arrays.copyOf(whole, random.nextBoolean() ? whole.length : 1 + random.nextInt(whole.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();

            Throwable refusal = catchThrowable(() -> LossesFormat.read(damaged));

            if (refusal == null) {
                Losses read = LossesFormat.read(damaged);
                assertThat(read.gone().values()).as("run %d", run).allMatch(losses.gone()::containsValue);
                assertThat(read.unread().values()).as("run %d", run).allMatch(losses.unread()::containsValue);
            } else {
                assertThat(refusal).as("run %d", run).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    private Losses losses() {
        return new Losses(byLedger(this::entries), byLedger(this::id), byLedger(this::entries), random.nextBoolean());
    }

    private <T> Map<Long, T> byLedger(Supplier<T> value) {
        Map<Long, T> ledgers = new HashMap<>();
        for (int count = random.nextInt(4); count > 0; count--) {
            ledgers.put(id(), value.get());
        }
        return ledgers;
    }

    private long id() {
        return random.nextLong(1L << random.nextInt(63));
    }

    private BitSet entries() {
        BitSet entries = new BitSet();
        random.ints(random.nextInt(1 << random.nextInt(10)), 0, 1 << random.nextInt(17))
                .forEach(entries::set);
        return entries;
    }
}
