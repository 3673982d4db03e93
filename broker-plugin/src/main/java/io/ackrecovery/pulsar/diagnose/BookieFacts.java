package io.ackrecovery.pulsar.diagnose;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.discover.RegistrationClient;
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
        RegistrationClient registry =
                broker.getBookKeeperClient().getMetadataClientDriver().getRegistrationClient();
        int needed = needed(broker.getConfiguration());
        return registry.getAllBookies()
                .thenCompose(all -> registry.getWritableBookies()
                        .thenCombine(
                                registry.getReadOnlyBookies(),
                                (writable, readOnly) ->
                                        of(all.getValue(), writable.getValue(), readOnly.getValue(), needed)));
    }

    private static BookieFacts of(Set<BookieId> all, Set<BookieId> writable, Set<BookieId> readOnly, int needed) {
        return new BookieFacts(
                writable.size(),
                readOnly.stream().map(BookieId::getId).sorted().toList(),
                all.stream()
                        .filter(bookie -> !writable.contains(bookie) && !readOnly.contains(bookie))
                        .map(BookieId::getId)
                        .sorted()
                        .toList(),
                needed);
    }

    /** With opportunistic striping, BookKeeper shrinks an ensemble down to the write quorum. */
    private static int needed(ServiceConfiguration conf) {
        Object striping = conf.getProperties().getOrDefault("bookkeeper_opportunisticStriping", false);
        return Boolean.parseBoolean(striping.toString().strip())
                ? conf.getManagedLedgerDefaultWriteQuorum()
                : conf.getManagedLedgerDefaultEnsembleSize();
    }
}
