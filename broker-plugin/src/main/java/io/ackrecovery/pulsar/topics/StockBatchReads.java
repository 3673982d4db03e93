package io.ackrecovery.pulsar.topics;

import io.ackrecovery.pulsar.compat.StockInternals;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The batch reads of Pulsar's managed ledger, whose public settings exist only since 5.0. */
public final class StockBatchReads {
    private static final Logger LOG = LoggerFactory.getLogger(StockBatchReads.class);

    private StockBatchReads() {}

    public static boolean areOn(ServiceConfiguration conf) {
        try {
            return conf.isBookkeeperUseV2WireProtocol()
                    && (Boolean) ServiceConfiguration.class
                            .getMethod("isManagedLedgerBatchReadEnabled")
                            .invoke(conf);
        } catch (ReflectiveOperationException absent) {
            return false;
        }
    }

    /**
     * For as long as the managed ledger is open. The public setting lasts only until the next update of policies, which
     * replaces the configuration, so this also sets the private field that overrules it.
     */
    public static void turnOff(ManagedLedger log) {
        try {
            ManagedLedgerConfig.class
                    .getMethod("setBatchReadEnabled", boolean.class)
                    .invoke(log.getConfig(), false);
        } catch (ReflectiveOperationException absent) {
            LOG.debug("This version of Pulsar has no batch reads", absent);
        }
        StockInternals.forbidBatchReads(log);
    }
}
