package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.cluster.OutageModel.Limits;
import io.ackrecovery.supervisor.cluster.OutageModel.Storage;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A small cluster. {@code bin/benchmark governor} simulates large ones. */
class OutageModelTest {
    private static final int BROKERS = 20;
    private static final int LOGS = 100;
    private static final Duration OUTAGE = Duration.ofMinutes(5);
    private static final int CAP = 200;
    private static final int STARTS = 1000;

    @Test
    void governorKeepsTheCapAndAvoidsALoadPeak() {
        GovernorSettings settings =
                TestSettings.governor("max-attempts = %d, max-retries-per-second = %d".formatted(CAP, STARTS));
        OutageModel governed =
                new OutageModel(settings, OutageModel.Limits.GOVERNOR, BROKERS, LOGS, OUTAGE, Storage.EMPTY_LOGS).run();
        assertThat(governed.recovered).isEqualTo(BROKERS * LOGS);
        assertThat(governed.peakConcurrency).isLessThanOrEqualTo(CAP);
        assertThat(governed.peakStarts()).isLessThanOrEqualTo(STARTS);
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "3, 334", "3, 1000"})
    void withFixedLimitsARetryWaitsOnlyForItsBackoffAndAPermit(int brokers, int logs) {
        GovernorSettings settings = TestSettings.governor("max-attempts = 64");
        OutageModel model = new OutageModel(settings, Limits.GOVERNOR, brokers, logs, OUTAGE, Storage.EMPTY_LOGS).run();

        // At least every second permit goes to the retry that has waited longest.
        Duration forAPermit = Duration.ofSeconds(2L * brokers * logs / settings.maxRetriesPerSecond());
        Duration backoff = TestSettings.supervisor("").pacing().backoff().max();
        assertThat(Duration.ofNanos(model.longestWait)).isBetween(backoff, backoff.plus(forAPermit));
    }

    @Test
    void brokersWithoutAGovernorAreAsFastAsWithoutACluster() {
        assertThat(withDefaults(Limits.FALLBACK, 3, 1e6).lastAt).isEqualTo(withDefaults(Limits.OWN, 3, 1e6).lastAt);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 100})
    void overloadedStorageHasShortQueuesAndStaysBusy(int brokers) {
        OutageModel alone = withDefaults(Limits.OWN, brokers, 375 * brokers);
        OutageModel governed = withDefaults(Limits.GOVERNOR, brokers, 375 * brokers);
        assertThat(governed.longestQueue).isLessThan(alone.longestQueue / 3);
        assertThat(governed.secondsAfterOutage()).isLessThan(1.1 * governed.secondsAtCapacity());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    void onIdleStorageAGovernorCostsLessThanASecond(int brokers) {
        assertThat(withDefaults(Limits.GOVERNOR, brokers, 1e9).secondsAfterOutage())
                .isLessThan(withDefaults(Limits.OWN, brokers, 1e9).secondsAfterOutage() + 1);
    }

    private static OutageModel withDefaults(Limits limits, int brokers, double capacity) {
        return new OutageModel(
                        TestSettings.governor(""),
                        limits,
                        brokers,
                        LOGS,
                        Duration.ofSeconds(10),
                        new Storage(400, capacity))
                .run();
    }
}
