package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BKException;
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

    /** Stands in if the metadata store has not answered. It names no bookie. */
    static final BookieFacts UNKNOWN = new BookieFacts(0, List.of(), List.of(), 0);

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

    /** Pulsar passes on only the text of BookKeeper's error. */
    static boolean isLackOfBookies(String error) {
        return error.contains(BKException.getMessage(BKException.Code.NotEnoughBookiesException));
    }

    /** Names the bookies that cannot take a new ledger, and adds the steps. */
    Draft explainLack(Draft draft) {
        if (!readOnly.isEmpty()) {
            draft.detail("Read-only: " + Draft.list(readOnly) + ".");
        }
        if (!down.isEmpty()) {
            draft.detail("Down: " + Draft.list(down) + ".");
        }
        return draft.steps(new NewLedgerAdvice(writable, readOnly.size(), down.size()).advice());
    }

    /** With opportunistic striping, BookKeeper shrinks an ensemble down to the write quorum. */
    public static int needed(ServiceConfiguration conf, int ensemble, int writeQuorum) {
        Object striping = conf.getProperties().getOrDefault("bookkeeper_opportunisticStriping", false);
        return Boolean.parseBoolean(striping.toString().strip()) ? writeQuorum : ensemble;
    }
}
