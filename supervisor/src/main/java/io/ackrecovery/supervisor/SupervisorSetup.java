package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.permit.OutageWatch;
import io.ackrecovery.supervisor.permit.Permits;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.PhaseCounts;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The parts of a supervisor that do not change after its start. */
record SupervisorSetup<R>(
        RecoveryChildren<R> children,
        TimerScheduler<Command> timers,
        Permits permits,
        OutageWatch outage,
        WakeUps wakeUps,
        PhaseCounts phases,
        FailurePolicy policy,
        SupervisorSettings settings,
        RecoveryObserver observer,
        Ticker ticker,
        RandomGenerator random) {}
