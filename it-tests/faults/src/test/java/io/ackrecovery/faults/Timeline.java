package io.ackrecovery.faults;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.faults.Measurements.Second;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleUnaryOperator;

/**
 * What an operator would have seen during a run. Each list has one value per {@link #STEP} seconds.
 *
 * @param accepted percentage of consumers that were accepted within {@link #PROMPT}
 * @param received messages per second that the application got
 * @param redelivered messages per second that the application got again
 * @param reads per second at the bookies
 * @param logLines per second in the logs of the brokers
 */
record Timeline(
        int step,
        List<Fault> faults,
        List<Double> accepted,
        List<Double> received,
        List<Double> redelivered,
        List<Double> reads,
        List<Double> logLines) {

    static final int STEP = 5;

    /** Milliseconds that a consumer should wait at most. */
    private static final long PROMPT = 5_000;

    /** @param from seconds after the start */
    record Fault(String name, double from, double to) {}

    /**
     * @param test what the test has done
     * @param application what the application has seen
     * @param file with the measured seconds
     */
    static Timeline of(List<Event> test, List<Event> application, Path file) throws IOException {
        List<Second> seconds = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            seconds.add(new ObjectMapper().readValue(line, Second.class));
        }
        long start = seconds.get(0).at() - 1_000;
        int steps = seconds.size() / STEP;

        Series accepted = new Series(start, steps);
        Series probes = new Series(start, steps);
        Map<String, Double> begun = new HashMap<>();
        List<Fault> faults = new ArrayList<>();
        for (Event event : test) {
            double second = (event.at() - start) / 1_000.0;
            if (event.what() == What.SUBSCRIBED || event.what() == What.NOT_SUBSCRIBED) {
                long asked = event.at() - event.milliseconds();
                probes.add(asked, 1);
                accepted.add(asked, event.what() == What.SUBSCRIBED && event.milliseconds() <= PROMPT ? 1 : 0);
            } else if (event.what() == What.FAULT) {
                begun.put(event.where(), second);
            } else if (event.what() == What.HEALED) {
                faults.add(new Fault(event.where(), begun.remove(event.where()), second));
            }
        }
        begun.forEach((name, from) -> faults.add(new Fault(name, from, steps * STEP)));

        Series received = new Series(start, steps);
        Series redelivered = new Series(start, steps);
        Set<String> known = new HashSet<>();
        for (Event event : application) {
            if (event.what() == What.RECEIVED) {
                received.add(event.at(), 1);
                redelivered.add(event.at(), known.add(event.where() + event.message()) ? 0 : 1);
            }
        }
        Series reads = new Series(start, steps);
        Series logLines = new Series(start, steps);
        for (Second second : seconds) {
            reads.add(second.at() - 500, second.reads());
            logLines.add(second.at() - 500, second.logLines());
        }
        return new Timeline(
                STEP,
                faults,
                accepted.percentOf(probes),
                received.rates(),
                redelivered.rates(),
                reads.rates(),
                logLines.rates());
    }

    /** Sums of what happened in each step. */
    private static final class Series {
        private final long start;
        private final double[] sums;

        Series(long start, int steps) {
            this.start = start;
            sums = new double[steps];
        }

        void add(long at, double value) {
            long step = Math.floorDiv(at - start, STEP * 1_000L);
            if (step >= 0 && step < sums.length) {
                sums[(int) step] += value;
            }
        }

        List<Double> rates() {
            return values(step -> sums[(int) step] / STEP);
        }

        /** A step without a probe is like the one before. */
        List<Double> percentOf(Series all) {
            double[] last = {100};
            return values(step -> {
                int i = (int) step;
                last[0] = all.sums[i] == 0 ? last[0] : 100 * sums[i] / all.sums[i];
                return last[0];
            });
        }

        private List<Double> values(DoubleUnaryOperator value) {
            List<Double> values = new ArrayList<>();
            for (int step = 0; step < sums.length; step++) {
                values.add(Math.round(value.applyAsDouble(step) * 10) / 10.0);
            }
            return values;
        }
    }
}
