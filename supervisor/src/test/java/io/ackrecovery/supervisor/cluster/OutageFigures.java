package io.ackrecovery.supervisor.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Results of {@link OutageModel} for brokers that start during an outage. Used by a benchmark. */
public final class OutageFigures {
    private OutageFigures() {}

    /**
     * Runs the model with default settings.
     *
     * @param capacity entries per second of all bookies
     */
    public static Map<String, Double> of(
            int brokers, int logs, int entries, double capacity, Duration outage, boolean governed) {
        OutageModel model = new OutageModel(
                        TestSettings.governor(""),
                        governed ? OutageModel.Limits.GOVERNOR : OutageModel.Limits.OWN,
                        brokers,
                        logs,
                        outage,
                        new OutageModel.Storage(entries, capacity))
                .run();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("all s", model.secondsAfterOutage());
        figures.put("all/capacity", model.secondsAfterOutage() / model.secondsAtCapacity());
        figures.put("longest queue s", model.longestQueue / 1e9);
        figures.put("failed attempts", (double) model.failedInOutage);
        if (governed) {
            figures.put("messages an attempt", (double) model.messages / model.attempts());
            figures.put("governor us an attempt", model.governing / 1e3 / model.attempts());
            figures.put("governor us a message", model.governing / 1e3 / model.messages);
            figures.put("governor part of a core %", 100.0 * model.governing / model.lastAt);
        }
        return figures;
    }
}
