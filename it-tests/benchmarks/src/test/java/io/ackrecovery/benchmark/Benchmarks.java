package io.ackrecovery.benchmark;

import java.nio.file.Path;
import java.util.Arrays;

/** Runs a benchmark program by name. Benchmarks are started by hand and only print results. */
public final class Benchmarks {

    private Benchmarks() {}

    public static void main(String[] args) throws Exception {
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
            case "replay" -> ReplayBenchmark.run(options);
            case "heap" -> HeapBenchmark.run(options);
            case "heap-child" -> HeapBenchmark.child(options);
            case "overhead" -> OverheadBenchmark.run(options);
            case "hanging" -> HangingBenchmark.run(options);
            case "gather" -> GatherBenchmark.run(options);
            case "idle" -> IdleBenchmark.run(options);
            case "page" -> PageBenchmark.run(options);
            case "audit" -> AuditBenchmark.run(options);
            case "repair" -> RepairBenchmark.run(options);
            case "audit-child" -> AuditBenchmark.child(options);
            case "sick" -> SickBenchmark.run(options);
            case "governor" -> GovernorBenchmark.run(options);
            case "outage" -> OutageBenchmark.run(options);
            case "return" -> ServiceBenchmark.compareReturns(options);
            case "slow-copy" -> ServiceBenchmark.compareSlowCopies(options);
            case "long-replay" -> LongReplayBenchmark.compare(options);
            case "takeover" -> TakeoverBenchmark.compare(options);
            case "side" -> Sides.serve(options);
            case "transactions" -> TransactionBenchmark.run(options);
            case "checkpoint" -> CheckpointBenchmark.run(options);
            case "cold" -> ColdStartBenchmark.run(options);
            case "cold-child" -> ColdStartBenchmark.child(options);
            case "charts" -> Charts.draw(Path.of("docs/images"));
            default -> {
                System.err.println(
                        "usage: bin/benchmark steady|broker|replay|heap|idle|overhead|page|sick|governor|outage|return|slow-copy|long-replay|takeover|transactions|checkpoint|cold|hanging|gather|audit|charts [--entries N] [--rounds N]"
                                + " [--stores N] [--brokers N] [--minutes N] [--attempts N] [--starts N] [--bookies N,N] [--case all|long,real,short,sick,growth,threads] [--json FILE] [--jfr DIR]"
                                + " [--pulsar 4.0,4.2,5.0] [--no-build]");
                System.exit(1);
            }
        }
    }
}
