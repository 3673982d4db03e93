package io.ackrecovery.pulsar.repair;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.pulsar.diagnose.BookieFacts;
import io.ackrecovery.pulsar.hanging.access.Calls;
import io.ackrecovery.pulsar.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.repair.RepairReport.State;
import io.ackrecovery.store.internal.Advice;
import io.ackrecovery.store.internal.RepairAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One preview or repair: examines, refuses or acts, and checks the result. Used once, on a thread of its own. */
final class Repair {

    private static final Logger LOG = LoggerFactory.getLogger(Repair.class);

    private final PulsarService broker;
    private final RepairRequest request;
    private final AllBrokers brokers;
    private final LongFunction<CompletionStage<Void>> coordinatorLoader;
    private final Work work;
    private final List<String> problems = new ArrayList<>();
    private List<FoundLog> scope = List.of();
    private Plan plan = new Plan(List.of());
    private List<Advice.Step> next = List.of();

    /** The result if the repair ended now. */
    private State state = State.REFUSED;

    Repair(
            PulsarService broker,
            RepairRequest request,
            AllBrokers brokers,
            LongFunction<CompletionStage<Void>> coordinatorLoader,
            Work work) {
        this.broker = broker;
        this.request = request;
        this.brokers = brokers;
        this.coordinatorLoader = coordinatorLoader;
        this.work = work;
    }

    RepairReport run(String id) {
        try (work) {
            Survey survey = examine();
            if (!request.isConfirmed()) {
                state = State.PREVIEWED;
            } else if (problems.isEmpty()) {
                state = State.INCOMPLETE;
                problems.addAll(new RepairSteps(survey, brokers, broker.getAdminClient(), coordinatorLoader, work)
                        .run(plan, scope));
                check(survey);
                state = problems.isEmpty() ? State.REPAIRED : State.INCOMPLETE;
            }
        } catch (RepairStopped stopped) {
            problems.add(stopped.getMessage());
        } catch (PulsarServerException | RuntimeException failed) {
            LOG.warn("Repair failed: bookies={}", request.bookies(), failed);
            problems.add(Work.reason(failed));
        }
        brokers.operator()
                .did(request.bookies(), TermNames.of(state) + (problems.isEmpty() ? "" : ": " + problems.get(0)));
        return RepairReport.of(id, state, scope.size(), plan, problems, next);
    }

    private Survey examine() {
        brokers.facts();
        Survey survey = newSurvey();
        survey.named().requireOthersRunning();
        scope = Work.await(survey.logs().inUse(request.filter()));
        if (scope.isEmpty() && !request.namespace().isEmpty()) {
            throw new RepairStopped("Namespace " + request.namespace() + " has no topics. Check its name.");
        }
        List<Damage> damaged = survey.of(scope);
        survey.named().requirePlausible();
        plan = new Plan(damaged);
        next = next(plan, survey);
        problems.addAll(plan.obstacles(brokers.facts().values()));
        BookieFacts bookies = Work.await(BookieFacts.of(broker));
        if (!plan.steps().isEmpty() && bookies.writable() < bookies.needed()) {
            problems.add("Add bookies with new ids: a ledger needs " + bookies.needed() + ", and " + bookies.writable()
                    + " can write.");
        }
        return survey;
    }

    private Survey newSurvey() {
        UnloadedLogs unloaded = new UnloadedLogs(broker, new Calls(work.reader(), Work.TIMEOUT));
        unloaded.blindSpot().ifPresent(reason -> {
            throw new RepairStopped("The repair cannot examine every ledger: " + reason + ".");
        });
        StoredMetadata stored = Work.await(unloaded.open()).metadata();
        NamedBookies named = new NamedBookies(
                ((BookKeeper) stored.client()).getMetadataClientDriver().getRegistrationClient(), request.bookies());
        return new Survey(
                broker.getLocalMetadataStore(),
                stored,
                named,
                broker.getConfiguration().getReplicatorPrefix(),
                work);
    }

    private void check(Survey survey) {
        List<FoundLog> logs = Work.await(survey.logs().inUse(request.filter()));
        Plan rest = new Plan(survey.of(logs));
        next = next(rest, survey);
        rest.damaged().stream().filter(Damage::isAny).forEach(each -> problems.add(each + " is still damaged."));
        problems.addAll(new RestartCheck(survey).problems(logs));
    }

    private List<Advice.Step> next(Plan open, Survey survey) {
        List<Advice.Step> steps = new ArrayList<>(open.decisions());
        if (survey.named().areInAnyLedger()) {
            steps.add(RepairAdvice.toCopyTheRest(request.bookies()));
        }
        return steps;
    }
}
