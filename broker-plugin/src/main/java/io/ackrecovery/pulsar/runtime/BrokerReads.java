package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.internal.ReadMetrics;
import io.ackrecovery.admin.internal.ReadMetrics.Reads;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.pulsar.topics.StockBatchReads;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.lang3.math.NumberUtils;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.util.DirectMemoryUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sizes the read windows of a broker's BookKeeper client, and reports their use until it is closed. */
final class BrokerReads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerReads.class);

    /** Reads in flight may take one of so many parts. Responses wait there until their headers are copied. */
    private static final int PARTS_OF_DIRECT_MEMORY = 4;

    /**
     * Stock has 100 entries in flight for each log, but divides them among the copies. We read from one copy, so the
     * other readers of that bookie wait as long behind fewer.
     */
    private static final long MAX_BYTES = 64 << 20;

    /** About one frame of BookKeeper's protocol, which limits a batch read of a stock broker. */
    private static final long STOCK_BATCH_BYTES = 6 << 20;

    private static final int DEFAULT_OFFLOADER_THREADS = 2;

    private final List<ObservableDoubleGauge> gauges = new ArrayList<>();

    BrokerReads(PulsarService broker, List<Meter> meters) {
        OffloaderCalls.OF_PROCESS.matchStockThreads(
                broker.getConfiguration().getNumTransactionReplayThreadPoolSize(), offloaderThreads(broker));
        ReadWindows windows;
        try {
            windows = ReadWindows.of(broker.getBookKeeperClient());
        } catch (RuntimeException otherStorage) {
            LOG.debug("The broker has no BookKeeper client", otherStorage);
            return;
        }
        windows.matchStockThreads(broker.getConfiguration().getNumTransactionReplayThreadPoolSize());
        windows.limitBytes(Math.min(DirectMemoryUtils.jvmMaxDirectMemory() / PARTS_OF_DIRECT_MEMORY, MAX_BYTES));
        if (StockBatchReads.areOn(broker.getConfiguration())) {
            windows.matchStockBatches(STOCK_BATCH_BYTES);
        }
        Supplier<List<Reads>> reads =
                () -> Stream.concat(windows.use().stream(), OffloaderCalls.OF_PROCESS.use().stream())
                        .map(use -> new Reads(use.bookie(), use.inFlight(), use.waiting()))
                        .toList();
        meters.forEach(meter -> gauges.addAll(ReadMetrics.register(meter, reads)));
    }

    /** From the properties, as in Pulsar's default offload policies. */
    private static int offloaderThreads(PulsarService broker) {
        String given = broker.getConfiguration().getProperties().getProperty("managedLedgerOffloadReadThreads", "");
        return NumberUtils.toInt(given.trim(), DEFAULT_OFFLOADER_THREADS);
    }

    @Override
    public void close() {
        gauges.forEach(ObservableDoubleGauge::close);
    }
}
