package io.ackrecovery.cli.simulate;

import java.util.List;

/**
 * The result of a simulation; its components are the fields of the JSON document.
 *
 * @param version version of the document; increases when a field is removed or changes its meaning
 * @param asWanted whether every log was recovered and {@code supervised} broke no invariant; the exit code is then 0
 * @param permitLimit maximum number of concurrent attempts on all brokers with {@code supervised}
 */
record Comparison(
        int version,
        boolean asWanted,
        int logs,
        int brokers,
        long outageSeconds,
        long seed,
        int permitLimit,
        List<PolicyResult> policies) {

    private static final int VERSION = 1;

    static Comparison of(SimulateOptions options, int permitsPerBroker, List<PolicyResult> policies) {
        return new Comparison(
                VERSION,
                policies.stream().allMatch(PolicyResult::asWanted),
                options.logs(),
                options.brokers(),
                options.outage().toSeconds(),
                options.seed(),
                permitsPerBroker * options.brokers(),
                List.copyOf(policies));
    }
}
