package io.ackrecovery.benchmark;

import java.util.Arrays;
import java.util.Map;

/**
 * Measures several sides in turn, so that other load on the machine affects all of them alike. Warm-up rounds do not count. Every second
 * round runs in reverse order.
 */
record Rounds(int warmUps, int counted) {

    /** One side of a comparison. Returns the result of one round. */
    interface Side {
        double run() throws Exception;
    }

    Rounds {
        if (counted < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1, not " + counted);
        }
    }

    /** Returns the median of each side. */
    Map<String, Double> medians(Map<String, Side> sides) throws Exception {
        return addTo(new Samples(), sides).medians();
    }

    Samples addTo(Samples samples, Map<String, Side> sides) throws Exception {
        String[] names = sides.keySet().toArray(String[]::new);
        for (int round = -warmUps; round < counted; round++) {
            for (int i = 0; i < names.length; i++) {
                String name = names[round % 2 == 0 ? i : names.length - 1 - i];
                double figure = sides.get(name).run();
                System.err.printf("  %s: %s %.4f%n", round < 0 ? "warm-up" : "round " + (round + 1), name, figure);
                if (round >= 0) {
                    samples.add(name, figure);
                }
            }
        }
        return samples;
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
