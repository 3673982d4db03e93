package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.operations.account.GapTimeSearch;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * Runs a {@link GapTimeSearch} with the clients of a broker.
 *
 * @param round the timeout of each of its three rounds
 */
public record GapTimeSearches(PulsarService broker, InstantSource clock, Duration round) {

    /** Never fails. {@code resumeAt} is the first position after the gap. */
    public CompletableFuture<GapTimes> find(String log, LogPosition first, LogPosition resumeAt) {
        return Stages.withTimeout(round, Stages.call(this::open), TimeoutException::new)
                .thenCompose(search -> search.find(log, first, resumeAt))
                .exceptionally(unreadable -> GapTimes.UNKNOWN);
    }

    /** Without the policies of the topic, whose lookup would load system topics. */
    private CompletableFuture<GapTimeSearch> open() {
        if (!(broker.getDefaultManagedLedgerFactory() instanceof ManagedLedgerFactoryImpl factory)) {
            return CompletableFuture.failedFuture(new IllegalStateException("the logs are not stored in BookKeeper"));
        }
        ServiceConfiguration conf = broker.getConfiguration();
        ManagedLedgerConfig config = new ManagedLedgerConfig()
                .setPassword(conf.getManagedLedgerPassword())
                .setDigestType(conf.getManagedLedgerDigestType());
        return factory.getBookKeeper()
                .thenApply(client -> new GapTimeSearch(
                        new StoredMetadata(factory.getMetaStore(), client, config),
                        broker.getManagedLedgerStorage().getStorageClasses().size() == 1,
                        conf.getBrokerEntryPayloadProcessors().isEmpty(),
                        clock,
                        round));
    }
}
