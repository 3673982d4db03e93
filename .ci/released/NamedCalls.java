import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.log.LogCorrupted;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.log.bookkeeper.ApplicationLogs;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.log.bookkeeper.BookieWatch;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.simulation.SimulationResult;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.opentelemetry.api.metrics.Meter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;

/** The calls that the manual of the last release names outside its examples. {@code .ci/compatibility} only compiles them. */
final class NamedCalls {

    void logs(ManagedLedgerFactoryImpl factory, BookKeeper client, BatchReads reads, ApplicationLogs own) {
        new ManagedLedgerLogs(
                factory, client, name -> new ManagedLedgerConfig(), reads, () -> CompletableFuture.completedFuture(true));
        own.after("my-cursor");
        BookieWatch.of(client, bookie -> {}).start();
        new FoldingTarget().settled();
    }

    void service(RecoveryService service, LogRecovery request, ClusterNode cluster, Meter meter) {
        service.recoverAllowingSkips("log", request);
        request.approved().toText();
        service.system().tell(new RecoverySupervisor.StorageReturned(Set.of("bookie")));
        service.system().tell(new RecoverySupervisor.AllowSkips("log"));
        Recoveries recoveries = service.recoveries(Duration.ofSeconds(1));
        recoveries.status("", 1);
        recoveries.retry("log");
        recoveries.skip("log", "cause");
        recoveries.close("log");
        cluster.join(List.of("127.0.0.1:7355"));
        ClusterPeers.of(cluster);
        RecoveryMetrics.create(meter);
    }

    void retry(RecoveryService service, Outcome.Stopped stopped, Outcome.Complete complete) {
        service.retry(stopped);
        complete.end();
    }

    void wrappedRead(CompletableFuture<String> forwarded) {
        LogRead.of(forwarded, LogRead.stateOf(forwarded));
    }

    void policy(FailurePolicy policy, Outcome.Stopped stopped) {
        policy.with(LogCorrupted.class, Rule.stopOrSkip(), "")
                .with(ObjectMissing.class, Rule.restartOrSkip(), "")
                .with(ReplayTargetFailed.class, Rule.complete(), "");
        stopped.cause();
        List.of(Outcome.Partial.class, Outcome.Closed.class, Outcome.Refused.class);
    }

    void ownActor(
            RecoveryFactory<String> factory,
            FailurePolicy policy,
            SupervisorSettings settings,
            RecoveryObserver observer,
            RecoverySupervisor.Recover<String> recover,
            RecoveryCommand.BeginAttempt begin) {
        RecoverySupervisor.create(factory, policy, settings, observer, Ticker.system(), new SplittableRandom());
        recover.allowingSkips();
        begin.skipLoss();
        RecoveryReport.Failed.of("log", 1, new Exception()).afterProgress().asSkippable();
    }

    void simulation(Scenario scenario, Disaster.CorruptCopy copy, Disaster.BadTarget target, Disaster.BadCall call) {
        SimulationResult result = scenario.nodes(1)
                .bookies(3)
                .settings("")
                .skipping(1)
                .until(Duration.ofHours(1))
                .with(copy, target, call)
                .run();
        List.of(Disaster.Step.OPEN, Disaster.Step.READ, Disaster.Step.APPLY_BATCH);
        result.requireIntact("command");
        result.unfired();
        result.outcomes().get(0);
        result.decisions();
        result.figures().recovered();
    }

    static final class Batches implements RecordHandler<String> {
        @Override
        public Decoder<String> decoder() {
            return entry -> {
                throw new MalformedRecord("what", 0);
            };
        }

        @Override
        public CompletionStage<Void> apply(List<String> records) {
            return CompletableFuture.failedFuture(new PartlyApplied(0, new Exception()));
        }
    }
}
