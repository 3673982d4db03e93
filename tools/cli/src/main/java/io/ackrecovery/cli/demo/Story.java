package io.ackrecovery.cli.demo;

import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.io.PrintWriter;
import java.util.List;

/** Prints each step of the demo once, for output that cannot be redrawn. */
final class Story implements DemoView {

    private final PrintWriter out;
    private boolean started;
    private boolean outage;

    Story(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void recoveries(List<RecoveryStatus> recoveries, FaultScript.Stage stage) {
        if (!started) {
            started = true;
            out.println(
                    "Replaying the logs. Two have lost a ledger, one has a corrupt entry, one gets a second owner.");
        }
        if (outage != (stage == FaultScript.Stage.OUTAGE)) {
            outage = !outage;
            out.println(
                    outage
                            ? "All bookies are down. The recoveries retry with backoff."
                            : "The outage is over. The recoveries resume after their last applied entry.");
        }
        out.flush();
    }
}
