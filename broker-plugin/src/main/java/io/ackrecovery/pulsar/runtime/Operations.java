package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.WorkingLogs;
import io.ackrecovery.pulsar.subscriptions.LogUsers;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.opentelemetry.api.metrics.Meter;
import java.util.List;
import java.util.Optional;
import javax.servlet.Servlet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pulsar.broker.PulsarService;

/** What operators use on one {@link BrokerSupervision}. The replay knows the tools only through this interface. */
public interface Operations {

    /** The parts of a supervision that has started. */
    record Replay(
            PulsarService broker,
            BrokerSettings settings,
            ActorSystem<Command> system,
            ActorRef<BrokerLogs.Command> logs,
            Optional<BrokerPeers> peers,
            LogUsers users,
            WorkingLogs working,
            BatchReads batches,
            RecoveryHistory history,
            List<Meter> meters) {}

    /** Called before the actors start. */
    RecoveryObserver observer();

    /** Starts the tools, which end with the actor system, and returns the admin API. The caller destroys it. */
    Servlet start(Replay replay);
}
