package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.text.Shell;
import java.util.ArrayList;
import java.util.List;

/** What {@code diagnose} and {@code audit} say about bookies that have come back empty. */
public record EmptiedBookieAdvice(EmptiedBookies found) {

    private static final int MAX_NAMED = 3;

    public String summary() {
        int count = found.bookies().size();
        return count
                + (count == 1 ? " bookie may have lost a disk. It lacks" : " bookies may have lost a disk. They lack")
                + " copies of at least " + found.ledgers() + (found.ledgers() == 1 ? " ledger." : " ledgers.");
    }

    public List<String> details() {
        List<String> lines = new ArrayList<>();
        lines.add("Suspected, with a cookie that is newer than those ledgers: " + String.join(", ", found.bookies())
                + ".");
        if (found.withoutCopy() > 0) {
            lines.add("Ledgers with entries that no running bookie has returned: " + found.withoutCopy() + ".");
        }
        if (!found.unprotected().isEmpty()) {
            lines.add("Ledgers that were open may have been cut, and their last messages lost."
                    + " No list of them is complete, because Pulsar deletes a ledger that was cut to nothing.");
            name("Closed before the end of a copy", found.cut(), lines);
            name("Still open", found.open(), lines);
        }
        return lines;
    }

    private static void name(String label, List<String> ledgers, List<String> lines) {
        ledgers.stream().limit(MAX_NAMED).forEach(ledger -> lines.add(label + ": " + ledger));
        if (ledgers.size() > MAX_NAMED) {
            lines.add(label + ": " + (ledgers.size() - MAX_NAMED) + " more, which audit --output json lists.");
        }
    }

    /** @param repair is left out if one bookie is empty and the others have all its entries */
    public Advice advice(Step repair) {
        boolean mayHaveLost = found.withoutCopy() > 0 || found.bookies().size() > 1;
        // A bookie with the data integrity check can have lost only one directory, and hold the last copy of an entry.
        List<String> toStop = mayHaveLost ? found.unprotected() : found.bookies();
        String ids = Shell.list(toStop);
        List<Step> steps = new ArrayList<>();
        if (mayHaveLost) {
            steps.add(Step.of("Check the mounts first: a bookie that has started without its disk looks empty too."
                    + " If a mount is missing, stop that bookie now, and do not repair."
                    + " Follow docs/lost-disk.md#if-a-mount-was-missing instead of the next steps."));
        }
        if (toStop.size() > found.unprotected().size()) {
            steps.add(
                    Step.of(
                            "This bookie may be running the data integrity check, and can cut open ledgers after a restart."
                                    + " Take the next steps only if you can keep it down. Under a StatefulSet, leave it running."));
        }
        if (!toStop.isEmpty()) {
            steps.add(
                    Step.of(
                            "Stop " + String.join(", ", toStop) + " now, unless you have."
                                    + " An emptied bookie can answer that open ledgers have no entries, and BookKeeper then cuts them."));
        }
        if (toStop.size() < found.bookies().size()) {
            steps.add(Step.of("If its mounts are right, do not restart a bookie that runs the data integrity check."
                    + " It copies entries back, and can cut open ledgers after a restart."));
        }
        if (mayHaveLost) {
            steps.add(repair);
            if (!toStop.isEmpty()) {
                steps.add(Step.of(BookieAdvice.AFTER_REPAIR, BookieAdvice.RECOVER + ids));
            }
        } else {
            steps.add(Step.of("Wait until diagnose reports it as down. " + BookieAdvice.RESTART_BROKERS));
            steps.add(Step.of(
                    "With autorecovery running, decommission the old id. Add a bookie first if too few remain for an ensemble."
                            + " After this has succeeded, check the mounts, and start the bookie with empty directories.",
                    BookieAdvice.DECOMMISSION + ids));
        }
        return new Advice(steps);
    }
}
