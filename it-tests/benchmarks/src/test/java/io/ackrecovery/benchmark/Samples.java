package io.ackrecovery.benchmark;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The figures of all rounds, by name. Figures with the same index are of the same round. */
final class Samples {

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    void add(String name, double figure) {
        figures.computeIfAbsent(name, first -> new ArrayList<>()).add(figure);
    }

    Map<String, Double> medians() {
        Map<String, Double> medians = new LinkedHashMap<>();
        figures.forEach((name, all) -> medians.put(
                name,
                Rounds.median(all.stream().mapToDouble(Double::doubleValue).toArray())));
        return medians;
    }

    DoubleSummaryStatistics of(String name) {
        return figures.get(name).stream().mapToDouble(Double::doubleValue).summaryStatistics();
    }

    /** Adds the ratio of two figures in each round, and prints these to show their spread. */
    Samples withRatio(String name, String dividend, String divisor) {
        for (int round = 0; round < figures.get(dividend).size(); round++) {
            add(name, figures.get(dividend).get(round) / figures.get(divisor).get(round));
        }
        System.err.println("  " + name + " by round: "
                + figures.get(name).stream().map("%.2f"::formatted).toList());
        return this;
    }
}
