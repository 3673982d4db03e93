package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.RepairAdvice;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import io.ackrecovery.pulsar.operations.diagnose.BookieFacts;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.pulsar.operations.repair.RepairReport.State;
import io.ackrecovery.pulsar.transactions.CleanUps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.compaction.Compactor;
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
    private final RepairRecord record;
    private final List<String> problems = new ArrayList<>();
    private List<FoundLog> scope = List.of();
    private Plan plan = new Plan(List.of());
    private final RepairJournal journal;

    /** The damage that remained when the logs were last examined. */
    private Plan rest = plan;

    /** One sentence for each damaged ledger whose kind of data the repair does not support. */
    private List<String> unknown = List.of();

    /** The topics that need more bookies than can write, as sentences. */
    private List<String> withoutEnsemble = List.of();

    /** See {@link ReaderCheck#unchecked}. */
    private final Map<String, Advice.Step> unchecked = new ConcurrentSkipListMap<>();

    private Optional<NamedBookies> named = Optional.empty();

    /** The result if the repair ended now. */
    private State state = State.REFUSED;

    Repair(
            PulsarService broker,
            RepairRequest request,
            AllBrokers brokers,
            LongFunction<CompletionStage<Void>> coordinatorLoader,
            Work work,
            RepairRecord record) {
        this.broker = broker;
        this.request = request;
        this.brokers = brokers;
        this.coordinatorLoader = coordinatorLoader;
        this.work = work;
        this.record = record;
        journal = new RepairJournal(brokers.operator());
    }

    RepairReport run(String id) {
        try (work) {
            Survey survey = examine();
            if (!request.isConfirmed()) {
                state = State.PREVIEWED;
            } else if (problems.isEmpty()) {
                state = State.INCOMPLETE;
                record.begun(RepairReport.byTopic(plan));
                RepairSteps steps =
                        new RepairSteps(survey, brokers, broker.getAdminClient(), coordinatorLoader, journal);
                problems.addAll(steps.run(plan, scope));
                check(survey, steps.loaded());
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
        if (hasBegun()) {
            record.ended(TermNames.of(state), RepairReport.byTopic(new Plan(journal.losses())));
        }
        return report(id);
    }

    private boolean hasBegun() {
        return state == State.INCOMPLETE || state == State.REPAIRED;
    }

    /** A preview or refusal reports the planned losses and steps. Once the repair has begun, it reports the actual ones. */
    private RepairReport report(String id) {
        boolean hasBegun = hasBegun();
        Plan lost = hasBegun ? new Plan(journal.losses()) : plan;
        List<String> consequences = new ArrayList<>(lost.consequences(CleanUps.of(broker)));
        named.filter(bookies -> !bookies.running().isEmpty())
                .ifPresent(bookies -> consequences.add(0, RepairAdvice.mayBeCut(bookies.running())));
        List<Advice.Step> next = new ArrayList<>(rest.decisions());
        next.addAll(plan.checks());
        next.addAll(plan.ignored(request.compacted()));
        new Plan(journal.losses())
                .topicsThatAre(Trait.SEVERAL_SCHEMAS)
                .forEach(topic -> next.add(RepairAdvice.forSchema(TopicNames.withoutPartition(topic))));
        next.addAll(unchecked.values());
        named.filter(NamedBookies::areInAnyLedger)
                .ifPresent(any -> next.add(RepairAdvice.toCopyTheRest(
                        request.bookies(),
                        state == State.REPAIRED && request.namespace().isEmpty())));
        return new RepairReport(
                id,
                TermNames.of(state),
                "",
                scope.size(),
                RepairReport.byKind(lost),
                RepairReport.byTopic(lost),
                plan.topicsThatAre(Trait.MAY_BE_CUT),
                plan.topicsThatAre(Trait.REPAIRED),
                candidates(hasBegun),
                consequences,
                (hasBegun ? journal.steps() : plan.steps())
                        .stream().map(step -> step + ".").toList(),
                unrepaired(),
                problems,
                next.stream().map(AdviceViews::step).toList());
    }

    /** Those of the topics that a step names, and in a preview also of those with a choice. */
    private List<RepairReport.CandidateRow> candidates(boolean hasBegun) {
        return Stream.concat(
                        rest.damaged().stream().filter(each -> each.is(Trait.UNDECIDED)),
                        plan.damaged().stream()
                                .filter(each -> !each.is(Trait.UNDECIDED) && !(hasBegun && each.is(Trait.CHOSEN))))
                .flatMap(topic -> topic.candidates().stream().map(each -> RepairReport.CandidateRow.of(topic, each)))
                .toList();
    }

    private List<String> unrepaired() {
        return Stream.of(rest.unrepaired(), unknown, withoutEnsemble)
                .flatMap(List::stream)
                .toList();
    }

    private Survey examine() {
        UnloadedLogs unloaded = new UnloadedLogs(broker, new PulsarCalls(work.reader(), Work.TIMEOUT));
        // First, because the brokers report a payload processor only as a provider that has no effect.
        unloaded.blindSpot().ifPresent(reason -> {
            throw new RepairStopped("The repair cannot examine every ledger: " + reason + ".");
        });
        brokers.facts();
        Survey survey = newSurvey(unloaded);
        survey.named().requireOthersRunning();
        named = Optional.of(survey.named());
        scope = Work.await(survey.logs().inUse(request.filter()));
        if (scope.isEmpty() && !request.namespace().isEmpty()) {
            throw new RepairStopped("Namespace " + request.namespace() + " has no topics. Check its name.");
        }
        List<Damage> damaged = withOtherLedgers(survey, survey.of(scope));
        survey.named().requirePlausible();
        plan = new Plan(damaged);
        rest = plan;
        problems.addAll(plan.refused(request.compacted()));
        problems.addAll(plan.obstacles(brokers.facts().values()));
        BookieFacts bookies = Work.await(BookieFacts.of(broker));
        if (!plan.steps().isEmpty() && bookies.writable() < bookies.needed()) {
            problems.add("Add bookies with new ids: a ledger needs " + bookies.needed() + ", and " + bookies.writable()
                    + " can write.");
        }
        withoutEnsemble = new EnsembleCheck(survey, bookies).ofNamespaces(scope);
        return survey;
    }

    /** Searches the ledgers to which no log points, and examines the topics again that may need one of them. */
    private List<Damage> withOtherLedgers(Survey survey, List<Damage> damaged) {
        try {
            unknown = survey.others().search(survey, request.namespace());
        } catch (IOException failed) {
            unknown = List.of(
                    "Other data may be damaged, because BookKeeper cannot list its ledgers: " + Work.reason(failed));
            if (damaged.stream()
                    .anyMatch(each -> each.cursors().containsKey(Compactor.COMPACTION_SUBSCRIPTION)
                            || (each.hasLostCompacted() && each.compactedId().isEmpty()))) {
                throw new RepairStopped("The repair could miss a compacted ledger. " + unknown.get(0));
            }
        }
        Predicate<FoundLog> hasMore =
                log -> !survey.others().compactedOf(log.asTopic()).isEmpty();
        return Stream.concat(
                        damaged.stream().filter(each -> !hasMore.test(each.log())),
                        survey.of(scope.stream().filter(hasMore).toList()).stream())
                .toList();
    }

    private Survey newSurvey(UnloadedLogs unloaded) {
        StoredMetadata stored = Work.await(unloaded.open()).metadata();
        BookKeeper client = (BookKeeper) stored.client();
        NamedBookies bookies = new NamedBookies(
                request.bookies(),
                Work.await(RegisteredBookies.registry(client).getAllBookies()).getValue(),
                () -> Work.await(RegisteredBookies.running(client)));
        return new Survey(
                broker, stored, bookies, new OtherLedgers(), work, request.compacted(), new ConcurrentHashMap<>());
    }

    /** Observes the result: no damage is left, every log would load, and readers pass the losses of these topics. */
    private void check(Survey survey, List<Damage> loaded) throws PulsarServerException {
        List<FoundLog> logs = Work.await(survey.logs().inUse(request.filter()));
        rest = new Plan(survey.of(logs));
        // A reader of a topic that has not loaded would only wait for its timeout.
        Set<FoundLog> readable = problems.isEmpty() ? new HashSet<>(logs) : new HashSet<>();
        if (problems.isEmpty() && unrepaired().isEmpty()) {
            withoutEnsemble = new EnsembleCheck(survey, Work.await(BookieFacts.of(broker)))
                    .ofTopics(logs, broker.getAdminClient());
        }
        problems.addAll(unrepaired());
        problems.addAll(rest.remaining());
        rest.damaged().stream().filter(Damage::isAny).forEach(each -> readable.remove(each.log()));
        Set<String> blocked = rest.blocked();
        problems.addAll(new RestartCheck(survey)
                .problems(logs.stream()
                        .filter(log -> !Damage.none(log).isIn(blocked))
                        .toList()));
        problems.addAll(work.failures(
                "Reading past the losses",
                loaded.stream().filter(each -> readable.contains(each.log())).toList(),
                new ReaderCheck(survey, broker.getClient(), broker.getAdminClient(), unchecked)::run,
                each -> "A reader of " + each + " cannot pass the loss"));
    }
}
