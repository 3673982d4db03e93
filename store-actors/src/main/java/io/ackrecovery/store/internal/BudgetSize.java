package io.ackrecovery.store.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.internal.budget.ReadBudget;

/**
 * The parts of a node's {@link ReadBudget} that follow from its settings and its heap, in bytes.
 *
 * @param guaranteed for each permit
 * @param permits of first attempts and of retries
 */
public record BudgetSize(long shared, long guaranteed, int permits) {

    private static final String PIPELINE_BYTES = "ack-recovery.log.pipeline-bytes";
    private static final int HEAP_PER_BUDGET = 16;
    private static final int HEAP_PER_INCREASE = 4;

    /** About 100 small entries, which is one read of a stock broker. */
    private static final int MIN_GUARANTEED_BYTES = 32 << 10;

    /** The default budget grows by what larger batches add for so many replays. */
    private static final int REPLAYS_WITH_RAISED_SIZES = 8;

    /** @param config whose settings are valid */
    public static BudgetSize of(Config config, long maxHeap) {
        int permits = config.getInt("ack-recovery.supervisor.max-permits")
                + config.getInt("ack-recovery.supervisor.max-retry-permits");
        long given = config.getBytes("ack-recovery.log.replay-bytes");
        long half = (given == 0 ? maxHeap / HEAP_PER_BUDGET : given) / 2;
        long increase = given == 0 ? Math.min(maxHeap / HEAP_PER_INCREASE, forRaisedSizes(config)) : 0;
        return new BudgetSize(half + increase, Math.max(MIN_GUARANTEED_BYTES, half / permits), permits);
    }

    public long total() {
        return shared + permits * guaranteed;
    }

    /** The default budget must not undo the increase of another size. */
    private static long forRaisedSizes(Config config) {
        Config defaults = ConfigFactory.defaultReferenceUnresolved(BudgetSize.class.getClassLoader())
                .withFallback(config);
        long pipeline = config.getBytes(PIPELINE_BYTES);
        return (pipeline > defaults.getBytes(PIPELINE_BYTES) ? pipeline : 0)
                + REPLAYS_WITH_RAISED_SIZES * Math.max(0, ofOneReplay(config) - ofOneReplay(defaults));
    }

    private static long ofOneReplay(Config config) {
        long batch = config.getBytes("ack-recovery.store.max-batch-bytes")
                + config.getLong("ack-recovery.store.max-batch-entries") * ReadBudget.ENTRY_BYTES;
        return (config.getInt("ack-recovery.store.read-ahead") + 1) * batch;
    }
}
