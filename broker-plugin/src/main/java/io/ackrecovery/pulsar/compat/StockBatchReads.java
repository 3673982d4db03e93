package io.ackrecovery.pulsar.compat;

import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.jspecify.annotations.Nullable;

/** The batch reads of Pulsar's managed ledger, which has them since 5.0. */
public final class StockBatchReads {

    private StockBatchReads() {}

    public static boolean areOn(ServiceConfiguration conf) {
        return conf.isBookkeeperUseV2WireProtocol()
                && Boolean.TRUE.equals(callIfPresent(conf, "isManagedLedgerBatchReadEnabled"));
    }

    public static void turnOff(ManagedLedgerConfig config) {
        callIfPresent(config, "setBatchReadEnabled", false);
    }

    private static @Nullable Object callIfPresent(Object owner, String method, Object... arguments) {
        try {
            return MethodUtils.invokeMethod(owner, method, arguments);
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }
}
