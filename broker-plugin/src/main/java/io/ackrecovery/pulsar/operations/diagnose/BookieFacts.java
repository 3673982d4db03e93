package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.PlacementAdvice;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.EnsemblePlacementPolicy;
import org.apache.bookkeeper.client.EnsemblePlacementPolicy.PlacementPolicyAdherence;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * The bookies as the metadata store lists them. A bookie that hangs stays registered.
 *
 * @param down the bookies that have a cookie and are not registered
 * @param needed the writable bookies that a new ledger needs with the broker's defaults
 * @param lacksRacks whether enough bookies are writable, but not in the racks that are enforced for such a ledger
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
        return RegisteredBookies.of(broker.getBookKeeperClient())
                .thenApply(bookies -> listed(bookies, broker.getConfiguration(), false));
    }

    private static BookieFacts listed(RegisteredBookies bookies, ServiceConfiguration conf, boolean lacksRacks) {
        return new BookieFacts(
                bookies.writable().size(),
                bookies.readOnly().stream().map(BookieId::getId).sorted().toList(),
                bookies.down(),
                needed(conf),
                lacksRacks);
    }

    /** Like {@link #of}, and finds out whether racks are lacking. */
    static CompletableFuture<BookieFacts> withRacks(PulsarService broker) {
        ServiceConfiguration conf = broker.getConfiguration();
        BookKeeper client = broker.getBookKeeperClient();
        return RegisteredBookies.of(client)
                .thenCompose(bookies -> !conf.isBookkeeperClientEnforceMinNumRacksPerWriteQuorum()
                                || bookies.writable().size() < needed(conf)
                        ? CompletableFuture.completedFuture(listed(bookies, conf, false))
                        // Not on a thread of the metadata store, for which the holder of the policy's lock can wait.
                        : CompletableFuture.supplyAsync(
                                () -> listed(
                                        bookies,
                                        conf,
                                        lacksRacks(
                                                client.getClientCtx().getPlacementPolicy(), conf, bookies.writable())),
                                client.getMainWorkerPool()));
    }

    /**
     * Only the policy knows the racks, because a script or a class of the operator can supply them. Its refusal alone
     * proves nothing, since it also applies isolation groups.
     */
    static boolean lacksRacks(EnsemblePlacementPolicy policy, ServiceConfiguration conf, Set<BookieId> writable) {
        if (canPlace(policy, conf)) {
            return false;
        }
        // An ensemble of one adheres unless its bookie has no rack.
        Set<BookieId> inRacks = writable.stream()
                .filter(bookie -> policy.isEnsembleAdheringToPlacementPolicy(List.of(bookie), 1, 1)
                        != PlacementPolicyAdherence.FAIL)
                .collect(Collectors.toSet());
        return inRacks.size() < needed(conf)
                || !policy.areAckedBookiesAdheringToPlacementPolicy(
                        inRacks, conf.getManagedLedgerDefaultWriteQuorum(), conf.getManagedLedgerDefaultAckQuorum());
    }

    /** Creates nothing. */
    private static boolean canPlace(EnsemblePlacementPolicy policy, ServiceConfiguration conf) {
        try {
            policy.newEnsemble(
                    needed(conf),
                    conf.getManagedLedgerDefaultWriteQuorum(),
                    conf.getManagedLedgerDefaultAckQuorum(),
                    Map.of(),
                    new HashSet<>());
            return true;
        } catch (BKException.BKNotEnoughBookiesException refused) {
            return false;
        }
    }

    private static int needed(ServiceConfiguration conf) {
        return needed(conf, conf.getManagedLedgerDefaultEnsembleSize(), conf.getManagedLedgerDefaultWriteQuorum());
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
