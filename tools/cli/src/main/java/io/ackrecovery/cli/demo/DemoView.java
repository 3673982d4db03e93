package io.ackrecovery.cli.demo;

import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.util.List;

/** Shows the progress of the demo. */
interface DemoView {

    default void preparing(String step) {}

    default void recoveries(List<RecoveryStatus> recoveries, FaultScript.Stage stage) {}

    default void done() {}
}
