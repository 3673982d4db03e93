package io.ackrecovery.benchmark;

/** Runs {@link SickLog} with both providers in the same broker, and over the same ledgers. */
final class BrokerBenchmark {

    private BrokerBenchmark() {}

    static void run(Options options) throws Exception {
        if (!options.text("--case", "sick").equals("sick")) {
            throw new IllegalArgumentException("--case must be sick");
        }
        Findings findings = new Findings(options);
        Rounds rounds = new Rounds(options.number("--warm-ups", 2), options.number("--rounds", 5));
        for (String bookies : options.list("--bookies", "1,3")) {
            try (BenchmarkBroker broker = new BenchmarkBroker(
                    Integer.parseInt(bookies), 2, options.number("--threads", 8), options.text("--set", ""))) {
                findings.add(bookies + " bookies one sick log", new SickLog(broker, rounds).run(options));
            }
        }
        findings.write();
    }
}
