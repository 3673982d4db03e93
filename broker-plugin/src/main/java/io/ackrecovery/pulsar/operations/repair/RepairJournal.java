package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What a repair has done so far. Each loss enters the result and the audit log in the same call. Thread-safe. */
final class RepairJournal {

    private final Operator operator;
    private final Queue<Damage> losses = new ConcurrentLinkedQueue<>();
    private final Queue<Plan.Step> steps = new ConcurrentLinkedQueue<>();

    RepairJournal(Operator operator) {
        this.operator = operator;
    }

    /** Records a change that loses nothing. */
    void did(Object subject, String change) {
        operator.did(subject, change);
    }

    /** Records a change that loses data. {@code part} must list only what this change has lost, because the result sums all parts. */
    void gaveUp(Damage part, String change) {
        losses.add(part);
        did(part, change);
    }

    /** Records the lost entries and the lost end of one ledger, if it has any. */
    void gaveUp(FoundLog log, LedgerLoss loss) {
        if (loss.losesEntries()) {
            gaveUp(
                    Damage.none(log).withEntries(loss),
                    "gave up " + loss.gone().cardinality() + " entries of ledger " + loss.ledger()
                            + (loss.end() == End.LOST ? ", and any after entry " + loss.lastEntry() : ""));
        }
    }

    /** Records what a system topic or a compacted ledger has lost, once no reader needs it. */
    void replaced(Damage damage) {
        if (damage.kind().isSystemTopic()) {
            damage.entries().forEach(loss -> gaveUp(damage.log(), loss));
        }
        damage.compacted()
                .filter(compacted -> compacted.ledger().isAny())
                .ifPresent(compacted -> gaveUp(
                        Damage.none(damage.log())
                                .withCompacted(compacted)
                                .withCandidates(damage.candidates())
                                .with(Damage.Trait.CHOSEN, damage.hasChosenNone()),
                        damage.compactedId()
                                .map(id -> "replaced the damaged compacted ledger " + id)
                                .orElse("gave up the compacted ledger")));
    }

    void finished(Plan.Step step) {
        steps.add(step);
    }

    List<Damage> losses() {
        return List.copyOf(losses);
    }

    List<Plan.Step> steps() {
        return List.copyOf(steps);
    }
}
