package io.ackrecovery.benchmark;

import java.util.Arrays;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs a benchmark program by name. Benchmarks are started by hand and only print results. */
public final class Benchmarks {

    private Benchmarks() {}

    public static void main(String[] args) throws Exception {
        // Jersey and OpenTelemetry would print their notices between the results.
        Logger.getLogger("").setLevel(Level.SEVERE);
        String name = args.length == 0 ? "" : args[0];
        Options options = new Options(Arrays.asList(args));
        try {
            run(name, options);
        } catch (Exception | Error failed) {
            failed.printStackTrace();
            System.exit(1);
        }
        // Threads of bookies and clients would keep the JVM running.
        System.exit(0);
    }

    private static void run(String name, Options options) throws Exception {
        switch (name) {
            case "steady" -> SteadyBenchmark.compare(options);
            case "broker" -> BrokerBenchmark.run(options);
            case "profile" -> Profile.print(options);
            case "heap" -> HeapBenchmark.run(options);
            case "heap-child" -> HeapBenchmark.child(options);
            case "skip" -> SkipBenchmark.run(options);
            case "skip-child" -> SkipBenchmark.child(options);
            case "hanging" -> HangingBenchmark.run(options);
            case "gather" -> GatherBenchmark.run(options);
            case "idle" -> IdleBenchmark.run(options);
            case "audit" -> AuditBenchmark.run(options);
            case "repair" -> RepairBenchmark.run(options);
            case "audit-child" -> AuditBenchmark.child(options);
            case "governor" -> GovernorBenchmark.run(options);
            case "cluster-load" -> ClusterLoadBenchmark.run(options);
            case "cluster-cost" -> ClusterCostBenchmark.run(options);
            case "return" -> ServiceBenchmark.compareReturns(options);
            case "long-replay" -> LongReplayBenchmark.compare(options);
            case "takeover" -> TakeoverBenchmark.compare(options);
            case RoundTripsBenchmark.NAME -> RoundTripsBenchmark.compare(options);
            case "footprint" -> FootprintBenchmark.run(options);
            case "footprint-child" -> MeasuredBroker.serve(options);
            case "tools" -> ToolsBenchmark.run(options);
            case "side" -> Sides.serve(options);
            case "checkpoint" -> CheckpointBenchmark.run(options);
            case "cold" -> ColdStartBenchmark.run(options);
            case "cold-child" -> ColdStartBenchmark.child(options);
            default -> {
                System.err.println("usage: bin/benchmark NAME [--pulsar 4.0,4.2,5.0] [--no-build] [options]\n"
                        + "docs/performance.md lists the names and their options");
                System.exit(1);
            }
        }
    }
}
