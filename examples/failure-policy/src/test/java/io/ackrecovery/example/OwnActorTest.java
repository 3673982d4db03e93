package io.ackrecovery.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Supervises an actor that replays no log: it loads three pages into a cache. The first tests show one verdict each. */
class OwnActorTest {

    private static final int PAGES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final FailurePolicy POLICY = FailurePolicy.builder()
            .on(ConnectException.class, Rule.restart(), "servers return")
            .on(EOFException.class, Rule.complete(), "a part of the cache is enough")
            .on(AccessDeniedException.class, Rule.stop(), "an operator must grant access")
            .build();
    private static final RecoveryFactory<Server> FACTORY =
            (id, server, reports) -> new Loader(id, server, reports).behavior();

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<Outcome> outcomes = kit.createTestProbe();
    private final Queue<IOException> failuresOfSecondPage = new ConcurrentLinkedQueue<>();
    private final List<Integer> cache = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void restartResumesAfterTheLastPage() {
        recover(new ConnectException(), new ConnectException());

        outcomes.expectMessageClass(Outcome.Complete.class, TIMEOUT);
        assertEquals(List.of(0, 1, 2), cache);
    }

    @Test
    void completeKeepsWhatWasLoaded() {
        EOFException end = new EOFException();
        recover(end);

        assertSame(
                end, outcomes.expectMessageClass(Outcome.Partial.class, TIMEOUT).cause());
        assertEquals(List.of(0), cache);
    }

    @Test
    void stopWaitsForARetry() {
        ActorRef<RecoverySupervisor.Command> supervisor = recover(new AccessDeniedException("page 1"));

        Outcome.Stopped stopped = outcomes.expectMessageClass(Outcome.Stopped.class, TIMEOUT);
        assertEquals(List.of(0), cache);

        supervisor.tell(new RecoverySupervisor.Resume(stopped, false, outcomes.ref()));
        outcomes.expectMessageClass(Outcome.Complete.class, TIMEOUT);
        assertEquals(List.of(0, 1, 2), cache);
    }

    @Test
    void waitsOutAnOutageInVirtualTime() {
        Function<Ticker, Server> downFor15Minutes = clock -> page -> {
            if (page == 1 && clock.nanos() < TimeUnit.MINUTES.toNanos(15)) {
                throw new ConnectException();
            }
            cache.add(page);
        };
        Map<String, Outcome> results = Scenario.ofSeed(42)
                .failurePolicy(POLICY)
                .runActors(FACTORY, clock -> Map.of("cache", downFor15Minutes.apply(clock)));

        assertInstanceOf(Outcome.Complete.class, results.get("cache"));
        assertEquals(List.of(0, 1, 2), cache);
    }

    private ActorRef<RecoverySupervisor.Command> recover(IOException... failures) {
        failuresOfSecondPage.addAll(List.of(failures));
        ActorRef<RecoverySupervisor.Command> supervisor = kit.spawn(RecoverySupervisor.create(FACTORY, POLICY));
        Server server = page -> {
            if (page == 1 && !failuresOfSecondPage.isEmpty()) {
                throw failuresOfSecondPage.remove();
            }
            cache.add(page);
        };
        supervisor.tell(Recover.of("cache", server, outcomes.ref()));
        return supervisor;
    }

    /** Does not block, and has had no effect if it throws. */
    private interface Server {
        void load(int page) throws IOException;
    }

    /** Keeps its position across attempts, because it reports failures instead of throwing them. */
    private static final class Loader {
        private final String id;
        private final Server server;
        private final ActorRef<RecoveryReport> supervisor;
        private int attempt;
        private int loaded;

        Loader(String id, Server server, ActorRef<RecoveryReport> supervisor) {
            this.id = id;
            this.server = server;
            this.supervisor = supervisor;
        }

        Behavior<RecoveryCommand> behavior() {
            return Behaviors.receive(RecoveryCommand.class)
                    .onMessage(RecoveryCommand.BeginAttempt.class, begin -> onAttempt(begin.attempt())) // restart
                    .onMessage(RecoveryCommand.AcceptPartial.class, accept -> reportRecovered()) // complete
                    .onMessage(RecoveryCommand.Halt.class, halt -> Behaviors.same()) // stop: keep the position
                    .onMessage(RecoveryCommand.CloseRecovery.class, close -> Behaviors.stopped())
                    .onAnyMessage(other -> Behaviors.same())
                    .build();
        }

        private Behavior<RecoveryCommand> onAttempt(int number) {
            attempt = number;
            int before = loaded;
            try {
                for (; loaded < PAGES; loaded++) {
                    reportProgress(loaded + 1);
                    server.load(loaded);
                }
                return reportRecovered();
            } catch (IOException failure) {
                reportProgress(loaded);
                RecoveryReport.Failed failed = RecoveryReport.Failed.of(id, attempt, failure);
                supervisor.tell(loaded > before ? failed.afterProgress() : failed);
                return Behaviors.same();
            }
        }

        private void reportProgress(int handedOver) {
            supervisor.tell(new RecoveryReport.Progressed(id, attempt, new Progress(handedOver, loaded, PAGES)));
        }

        private Behavior<RecoveryCommand> reportRecovered() {
            supervisor.tell(new RecoveryReport.Recovered(id, attempt, new Progress(loaded, loaded, PAGES), List.of()));
            return Behaviors.same();
        }
    }
}
