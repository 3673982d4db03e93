package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/** Seeded damage to valid input, for the tests of whatever decodes stored bytes. */
public final class DamagedBytes {

    private static final int SEEDS = 5_000;

    /** Leaves room for the classes that the first failure loads. */
    private static final long MAX_ALLOCATED_BYTES = 8 << 20;

    /** The highest and lowest lengths, as varints and with a fixed size. */
    private static final List<String> LENGTHS =
            List.of("ffffffff07", "ffffffff0f", "ffffffffffffffff7f", "ffffffffffffffffff01", "7fffffff", "80000000");

    private DamagedBytes() {}

    /** Every prefix, a huge length at every offset, changed bytes, and random bytes. */
    private static List<byte[]> of(byte[] valid) {
        List<byte[]> damaged = new ArrayList<>();
        String hex = HexFormat.of().formatHex(valid);
        for (int at = 0; at < valid.length; at++) {
            damaged.add(Arrays.copyOf(valid, at));
            for (String length : LENGTHS) {
                damaged.add(HexFormat.of().parseHex(hex.substring(0, 2 * at) + length + hex.substring(2 * at + 2)));
            }
        }
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] changed = valid.clone();
            for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            }
            byte[] noise = new byte[random.nextInt(2 * valid.length)];
            random.nextBytes(noise);
            damaged.addAll(List.of(changed, noise));
        }
        return damaged;
    }

    /** Decodes one input. */
    public interface Decoder {
        void decode(byte[] bytes) throws Exception;
    }

    /** Returns the failures, and checks that no input made the decoder allocate much. */
    public static List<Exception> failures(byte[] valid, Decoder decoder) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        decoder.decode(valid);
        List<Exception> failures = new ArrayList<>();
        for (byte[] bytes : of(valid)) {
            long before = threads.getCurrentThreadAllocatedBytes();
            try {
                decoder.decode(bytes);
            } catch (Exception failure) {
                failures.add(failure);
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                    .as(() -> "bytes allocated for " + HexFormat.of().formatHex(bytes))
                    .isLessThan(MAX_ALLOCATED_BYTES);
        }
        return failures;
    }
}
