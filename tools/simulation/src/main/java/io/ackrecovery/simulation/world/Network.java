package io.ackrecovery.simulation.world;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.Read.Result;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.FaultPlan;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Disaster.BadCall;
import io.ackrecovery.simulation.Disaster.CallFault;
import io.ackrecovery.simulation.Disaster.Step;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The connection between nodes and logs: determines how long each call takes and whether it fails. */
final class Network implements FaultPlan {

    /** How long after the caller's deadline a late answer arrives: during the next attempt, or long after it. */
    private static final long JUST_LATE = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long LATEST = TimeUnit.SECONDS.toNanos(170);

    /** Time after which a client fails a call to a bookie that does not respond; the default of BookKeeper's readEntryTimeout. */
    private static final long CLIENT_TIMEOUT = TimeUnit.SECONDS.toNanos(5);

    private static final Set<CallFault> SUCCEEDING = Set.of(CallFault.LATE, CallFault.ANSWERS_TWICE, CallFault.SHORT);

    private record NthCall(int log, Call call, int nth) {}

    private final EventLoop loop;
    private final Trace trace;
    private final SimulatedBookies bookies;
    private final Latencies latencies;
    private final StoreSettings deadlines;
    private final ScriptedFailures failures;
    private final UnfiredDisasters unfired;
    private final Map<NthCall, BadCall> script = new HashMap<>();
    private final Map<Integer, Duration> hanging = new HashMap<>();
    private boolean metadataLost;
    private CallSite currentCall;
    private int nth;

    Network(
            EventLoop loop,
            Trace trace,
            SimulatedBookies bookies,
            StoreSettings deadlines,
            ScriptedFailures failures,
            UnfiredDisasters unfired) {
        this.loop = loop;
        this.trace = trace;
        this.bookies = bookies;
        this.deadlines = deadlines;
        this.failures = failures;
        this.unfired = unfired;
        this.latencies = new Latencies(loop);
    }

    void script(BadCall bad) {
        script.put(new NthCall(bad.log(), bad.call(), bad.nth()), bad);
    }

    /** @param each time after which each call on this log fails */
    void hang(int log, Duration each) {
        hanging.put(log, each);
    }

    void stopHanging(int log) {
        hanging.remove(log);
    }

    void metadataLost(boolean lost) {
        metadataLost = lost;
    }

    void slowDown(int factor) {
        latencies.slowDown(factor);
    }

    /** Ends all faults: further calls succeed in time. */
    void heal() {
        script.clear();
        hanging.clear();
        metadataLost = false;
        latencies.slowDown(1);
        bookies.allUp();
    }

    /** Makes a call and records it and its answer in the trace. */
    <T> CompletionStage<T> call(CallSite site, Supplier<CompletionStage<T>> call) {
        currentCall = site;
        CompletionStage<T> stage;
        try {
            stage = call.get();
        } catch (Throwable thrown) {
            answered(site, nth, null, thrown);
            throw thrown;
        }
        int number = nth;
        stage.whenComplete((value, failure) -> answered(site, number, value, failure));
        return stage;
    }

    private void answered(CallSite site, int number, Object value, Throwable failure) {
        if (site.node().isAlive()) {
            unfired.onAnswered(site, value, Causes.unwrap(failure));
            trace.add(new Event.Answered(
                    loop.nanos(), site.node().number(), site.log().number(), site.call(), number, value, failure));
        }
    }

    @Override
    public Fault faultOf(String name, Call call, int number) {
        nth = number;
        CallSite site = currentCall;
        int log = site.log().number();
        trace.add(new Event.Called(loop.nanos(), site.node().number(), log, call, number, site.from(), site.asked()));
        Optional<Throwable> scripted = switch (call) {
            case OPEN -> failures.take(log, Step.OPEN);
            case READ -> failures.take(log, Step.READ);
            default -> Optional.empty();
        };
        if (scripted.isPresent()) {
            return failing(site, latencies.ofFailure(), scripted.get());
        }
        BadCall bad = script.remove(new NthCall(log, call, number));
        if (bad != null && (!SUCCEEDING.contains(bad.fault()) || canSucceed(site))) {
            unfired.onFired(bad);
            return fault(site, bad);
        }
        if (hangs(site)) {
            unfired.onMet(Disaster.Hangs.class, hangs -> hangs.log() == log);
            return failing(site, hanging.get(log).toNanos(), unavailable(site));
        }
        SimulatedBookies.State state = reached(site);
        if (state == SimulatedBookies.State.UP) {
            unfired.onMet(Disaster.Slowness.class, any -> true);
        } else {
            onUnreachable(site);
        }
        return switch (state) {
            case UP -> call == Call.READ ? throughWindows(site) : later(site, latencies.of(call));
            case REFUSING -> failing(site, latencies.ofFailure(), unavailable(site));
            case HANGING -> failing(site, CLIENT_TIMEOUT, unavailable(site));
        };
    }

    private boolean hangs(CallSite site) {
        return hanging.containsKey(site.log().number()) && site.call() != Call.CLOSE;
    }

    private boolean canSucceed(CallSite site) {
        if (hangs(site)) {
            return false;
        }
        if (site.call() != Call.READ) {
            return reached(site) == SimulatedBookies.State.UP;
        }
        long ledger = site.from().ledgerId();
        return bookies.copiesOf(ledger).stream()
                .anyMatch(bookie -> bookies.stateOf(bookie, ledger) == SimulatedBookies.State.UP);
    }

    private void onUnreachable(CallSite site) {
        if (site.call() == Call.READ || site.call() == Call.EVIDENCE) {
            bookies.copiesOf(site.from().ledgerId()).forEach(bookie -> onAsked(site, bookie));
        } else if (metadataLost) {
            unfired.onMet(Disaster.MetadataLost.class, any -> true);
        } else {
            unfired.onMet(Disaster.BookiesDown.class, any -> true);
        }
    }

    private void onAsked(CallSite site, String bookie) {
        unfired.onMet(Disaster.BookiesDown.class, down -> bookies.affects(down, bookie));
        unfired.onMet(
                Disaster.StuckReadThread.class,
                stuck -> bookies.affects(stuck, bookie, site.from().ledgerId()));
    }

    private Fault throughWindows(CallSite site) {
        Fault.Hold hold = Fault.hold();
        site.node()
                .reads()
                .send(site)
                .thenAccept(reply -> site.node().ifAlive(() -> {
                    switch (reply) {
                        case INTACT -> hold.release();
                        case WRONG_DIGEST -> hold.fail(wrongDigest(site));
                        default -> hold.fail(unavailable(site));
                    }
                }));
        return hold;
    }

    private static DigestMismatch wrongDigest(CallSite site) {
        int entries = site.log().inLedgerFrom(site.from(), site.asked());
        LogPosition end = new LogPosition(site.from().ledgerId(), site.from().entryId() + entries);
        return new DigestMismatch(site.log().name() + ": wrong digest", new LogGap(site.from(), end, entries), null);
    }

    /** How a bookie has handled a request. */
    enum Response {
        SERVED(Result.COMPLETE),
        QUEUE_FULL(Result.REFUSED),
        DISCONNECTED(Result.UNREACHABLE),
        TIMED_OUT(Result.UNREACHABLE);

        final Result result;

        Response(Result result) {
            this.result = result;
        }

        /** @param stored the reply for one of the entries if the bookie reads it */
        Reply reply(Reply stored) {
            return switch (this) {
                case SERVED -> stored;
                case DISCONNECTED -> Reply.DISCONNECTED;
                case QUEUE_FULL, TIMED_OUT -> Reply.NONE;
            };
        }
    }

    /** Sends a read to one bookie. */
    CompletableFuture<Response> request(CallSite site, String bookie, int entries) {
        onAsked(site, bookie);
        return switch (bookies.stateOf(bookie, site.from().ledgerId())) {
            case UP -> enqueue(site, bookie, entries);
            case REFUSING -> respond(latencies.ofFailure(), Response.DISCONNECTED);
            case HANGING -> respond(CLIENT_TIMEOUT, Response.TIMED_OUT);
        };
    }

    private CompletableFuture<Response> enqueue(CallSite site, String bookie, int entries) {
        unfired.onMet(Disaster.BusyBookies.class, any -> true);
        OptionalLong wait = bookies.accept(bookie, entries, loop.nanos());
        if (wait.isEmpty()) {
            trace.add(new Event.ReadRefused(
                    loop.nanos(), site.node().number(), site.log().number(), bookie));
        }
        return respond(
                latencies.of(Call.READ) + wait.orElse(0), wait.isEmpty() ? Response.QUEUE_FULL : Response.SERVED);
    }

    private CompletableFuture<Response> respond(long delay, Response response) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        loop.after(delay, () -> answer.complete(response));
        return answer;
    }

    private SimulatedBookies.State reached(CallSite site) {
        return switch (site.call()) {
            case CLOSE -> SimulatedBookies.State.UP;
            case READ, EVIDENCE -> bookies.toRead(site.from().ledgerId());
            case CONFIRM, APPROVE, TRIM -> metadataLost ? SimulatedBookies.State.REFUSING : SimulatedBookies.State.UP;
            case OPEN -> metadataLost ? SimulatedBookies.State.REFUSING : bookies.toCreate();
        };
    }

    private Fault fault(CallSite site, BadCall bad) {
        return switch (bad.fault()) {
            case FAILS -> failing(site, latencies.ofFailure(), unavailable(site));
            case NEVER_ANSWERS -> Fault.stall();
            case LATE -> later(site, tooLate(site));
            case FAILS_LATE -> failing(site, tooLate(site), unavailable(site));
            case ANSWERS_TWICE -> Fault.twice();
            case SHORT -> Fault.atMost(1);
            case THROWS -> Fault.throwing(unavailable(site));
            case FAILS_STRANGELY -> failing(site, latencies.ofFailure(), UnexpectedFailures.failure(loop.random()));
            case THROWS_STRANGELY -> Fault.throwing(UnexpectedFailures.thrown(loop.random()));
            case REFUSED -> failing(site, latencies.ofFailure(), UnexpectedFailures.refusal());
        };
    }

    private long tooLate(CallSite site) {
        Duration deadline = switch (site.call()) {
            case OPEN -> deadlines.openTimeout();
            case READ, CONFIRM, EVIDENCE, APPROVE -> deadlines.readTimeout();
            case TRIM -> deadlines.trimTimeout();
            case CLOSE -> deadlines.closeTimeout();
        };
        SplittableRandom random = loop.random();
        return deadline.toNanos() + random.nextLong(random.nextBoolean() ? JUST_LATE : LATEST);
    }

    private LogUnavailable unavailable(CallSite site) {
        Set<String> storage =
                site.call() == Call.READ ? bookies.namesOf(site.from().ledgerId()) : Set.of();
        return new LogUnavailable(site.log().name() + ": timeout of " + site.call(), null, storage, null);
    }

    private Fault later(CallSite site, long delay) {
        Fault.Hold hold = Fault.hold();
        loop.after(delay, () -> site.node().ifAlive(hold::release));
        return hold;
    }

    private Fault failing(CallSite site, long delay, Throwable failure) {
        Fault.Hold hold = Fault.hold();
        loop.after(delay, () -> site.node().ifAlive(() -> hold.fail(failure)));
        return hold;
    }
}
