package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of {@link Advice} for when BookKeeper cannot create a ledger, which each load of a log or topic needs. The
 * steps are alternatives. The components are numbers of bookies.
 */
public record NewLedgerAdvice(int writable, int readOnly, int down) {

    public static final String SECTION = "docs/storage.md#a-disk-is-full";

    public static final Step FREE_SPACE = Step.of("Check the disks of each read-only bookie. If one is full, enlarge it"
            + " or free space, but delete no file of the bookie. The bookie then becomes writable by itself.");

    public static final Step ADD_BOOKIE = Step.of("If you have a spare machine, add a bookie.");

    public static final Step OTHER_GROUP =
            Step.of("If an affected namespace has an affinity group, choose one with enough"
                    + " writable bookies: 'pulsar-admin namespaces set-bookie-affinity-group'.");

    public static final Step SMALLER_QUORUMS = new Step(
            "If you can accept fewer copies, lower the ensemble and quorums of the affected namespaces for now:"
                    + " 'pulsar-admin namespaces set-persistence'. The coordinators' namespace is pulsar/system.",
            List.of("Ledgers that are created meanwhile keep their fewer copies. With one copy, a lost disk loses"
                    + " confirmed messages."),
            null);

    /** Only the steps that make the other bookies writable again. */
    public Advice toRestore() {
        List<Step> steps = new ArrayList<>();
        if (down > 0) {
            steps.add(Step.of((down == 1 ? "Start the bookie that is down. " : "Start the bookies that are down. ")
                    + BookieAdvice.EMPTY_DISK));
        }
        if (readOnly > 0) {
            steps.add(FREE_SPACE);
        }
        return new Advice(steps);
    }

    public Advice advice() {
        List<Step> steps = new ArrayList<>(toRestore().steps());
        steps.add(ADD_BOOKIE);
        // Bookies that are only down usually return soon, which costs no copies.
        if (writable > 0 && (readOnly > 0 || down == 0)) {
            steps.add(OTHER_GROUP);
            steps.add(SMALLER_QUORUMS);
        }
        return new Advice(steps);
    }
}
