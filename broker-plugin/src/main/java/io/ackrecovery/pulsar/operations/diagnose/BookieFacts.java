package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.PlacementAdvice;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * The bookies as the metadata store lists them. A bookie that hangs stays registered.
 *
 * @param down the bookies that have a cookie and are not registered
 * @param needed the writable bookies that a new ledger needs with the broker's defaults
 * @param lacksRacks whether racks are enforced, and no such ledger can be placed although enough bookies are writable
 */
public record BookieFacts(int writable, List<String> readOnly, List<String> down, int needed, boolean lacksRacks) {

    static final String RACKS_LACKING =
            "Enough bookies are writable, but they are not in the racks that a new ledger needs.";

    BookieFacts(int writable, List<String> readOnly, List<String> down, int needed) {
        this(writable, readOnly, down, needed, false);
    }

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

    /** Like {@link #of}, and finds out whether racks are lacking. */
    static CompletableFuture<BookieFacts> withRacks(PulsarService broker) {
        ServiceConfiguration conf = broker.getConfiguration();
        BookKeeper client = broker.getBookKeeperClient();
        return of(broker)
                .thenCompose(listed -> !conf.isBookkeeperClientEnforceMinNumRacksPerWriteQuorum()
                                || listed.writable < listed.needed
                        ? CompletableFuture.completedFuture(listed)
                        // Not on a thread of the metadata store, for which the holder of the policy's lock can wait.
                        : CompletableFuture.supplyAsync(
                                () -> new BookieFacts(
                                        listed.writable,
                                        listed.readOnly,
                                        listed.down,
                                        listed.needed,
                                        !canPlace(client, conf, listed.needed)),
                                client.getMainWorkerPool()));
    }

    /** Only the policy knows the racks, because a script or a class of the operator can supply them. Creates nothing. */
    private static boolean canPlace(BookKeeper client, ServiceConfiguration conf, int ensemble) {
        try {
            client.getClientCtx()
                    .getPlacementPolicy()
                    .newEnsemble(
                            ensemble,
                            conf.getManagedLedgerDefaultWriteQuorum(),
                            conf.getManagedLedgerDefaultAckQuorum(),
                            Map.of(),
                            new HashSet<>());
            return true;
        } catch (BKException.BKNotEnoughBookiesException refused) {
            return false;
        }
    }

    /** Pulsar passes on only the text of BookKeeper's error. */
    static boolean isLackOfBookies(String error) {
        return error.contains(BKException.getMessage(BKException.Code.NotEnoughBookiesException));
    }

    /** Says what the bookies show about a ledger that cannot be created, and adds the steps. */
    Draft explainLack(Draft draft) {
        if (lacksRacks) {
            return explainRacks(draft.detail(RACKS_LACKING));
        }
        if (writable >= needed && readOnly.isEmpty() && down.isEmpty()) {
            return draft.detail((equals(UNKNOWN) ? "The bookies were not listed" : "All bookies are writable now")
                            + ", so the cause is not known.")
                    .step(PlacementAdvice.forUnknownCause());
        }
        return nameUnwritable(draft).steps(advice().advice());
    }

    Draft explainRacks(Draft draft) {
        return nameUnwritable(draft)
                .section(PlacementAdvice.RACKS)
                .steps(advice().toRestore())
                .steps(PlacementAdvice.forRacks());
    }

    private NewLedgerAdvice advice() {
        return new NewLedgerAdvice(writable, readOnly.size(), down.size());
    }

    private Draft nameUnwritable(Draft draft) {
        if (!readOnly.isEmpty()) {
            draft.detail("Read-only: " + Draft.list(readOnly) + ".");
        }
        if (!down.isEmpty()) {
            draft.detail("Down: " + Draft.list(down) + ".");
        }
        return draft;
    }

    /** With opportunistic striping, BookKeeper shrinks an ensemble down to the write quorum. */
    public static int needed(ServiceConfiguration conf, int ensemble, int writeQuorum) {
        Object striping = conf.getProperties().getOrDefault("bookkeeper_opportunisticStriping", false);
        return Boolean.parseBoolean(striping.toString().strip()) ? writeQuorum : ensemble;
    }
}
