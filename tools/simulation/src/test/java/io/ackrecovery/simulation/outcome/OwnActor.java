package io.ackrecovery.simulation.outcome;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The manual's actor, which can also skip the record at which it has failed. */
final class OwnActor {

    /** What the actor tells its supervisor about a skip. */
    enum Account {
        NOTHING,
        SKIPPED,
        LIST,
        BOTH
    }

    private final String id;
    private final Table table;
    private final Account account;
    private final ActorRef<RecoveryReport> supervisor;
    private final List<Gap> listed = new ArrayList<>();
    private int attempt;
    private int next;
    private int applied;

    OwnActor(String id, Table table, Account account, ActorRef<RecoveryReport> supervisor) {
        this.id = id;
        this.table = table;
        this.account = account;
        this.supervisor = supervisor;
    }

    Behavior<RecoveryCommand> behavior() {
        return Behaviors.receive(RecoveryCommand.class)
                .onMessage(RecoveryCommand.BeginAttempt.class, this::onAttempt)
                .onMessage(RecoveryCommand.AcceptPartial.class, accept -> reportRecovered())
                .onMessage(RecoveryCommand.CloseRecovery.class, close -> Behaviors.stopped())
                .onAnyMessage(other -> Behaviors.same())
                .build();
    }

    private Behavior<RecoveryCommand> onAttempt(RecoveryCommand.BeginAttempt begin) {
        attempt = begin.attempt();
        int before = next;
        if (begin.skipLoss()) {
            skip();
        }
        try {
            for (; next < Program.RECORDS; next++, applied++) {
                reportProgress(applied + 1);
                table.insert(next);
            }
            return reportRecovered();
        } catch (SQLException failure) {
            reportProgress(applied);
            RecoveryReport.Failed failed =
                    RecoveryReport.Failed.of(id, attempt, failure).asSkippable();
            supervisor.tell(next > before ? failed.afterProgress() : failed);
            return Behaviors.same();
        }
    }

    private void skip() {
        Gap gap = new Gap("record " + next++, 1);
        if (account == Account.SKIPPED || account == Account.BOTH) {
            supervisor.tell(new RecoveryReport.Skipped(id, attempt, gap));
        }
        if (account == Account.LIST || account == Account.BOTH) {
            listed.add(gap);
        }
    }

    private void reportProgress(int handedOver) {
        supervisor.tell(new RecoveryReport.Progressed(id, attempt, new Progress(handedOver, applied, Program.RECORDS)));
    }

    private Behavior<RecoveryCommand> reportRecovered() {
        Progress progress = new Progress(applied, applied, Program.RECORDS);
        supervisor.tell(new RecoveryReport.Recovered(id, attempt, progress, listed));
        return Behaviors.same();
    }
}
