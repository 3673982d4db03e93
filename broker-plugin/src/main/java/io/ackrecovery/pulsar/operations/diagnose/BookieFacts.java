package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.loss.RegisteredBookies;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * The bookies as the metadata store lists them. A bookie that hangs stays registered.
 *
 * @param down the bookies that have a cookie and are not registered
 * @param needed the writable bookies that a new ledger needs with the broker's defaults
 */
public record BookieFacts(int writable, List<String> readOnly, List<String> down, int needed) {

    public static CompletableFuture<BookieFacts> of(PulsarService broker) {
        ServiceConfiguration conf = broker.getConfiguration();
        int needed =
                needed(conf, conf.getManagedLedgerDefaultEnsembleSize(), conf.getManagedLedgerDefaultWriteQuorum());
        return RegisteredBookies.of(broker.getBookKeeperClient())
                .thenApply(bookies -> new BookieFacts(
                        bookies.writable().size(),
                        bookies.readOnly().stream()
                                .map(BookieId::getId)
                                .sorted()
                                .toList(),
                        bookies.down(),
                        needed));
    }

    /** With opportunistic striping, BookKeeper shrinks an ensemble down to the write quorum. */
    public static int needed(ServiceConfiguration conf, int ensemble, int writeQuorum) {
        Object striping = conf.getProperties().getOrDefault("bookkeeper_opportunisticStriping", false);
        return Boolean.parseBoolean(striping.toString().strip()) ? writeQuorum : ensemble;
    }
}
