package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.guard.BypassedGuards;
import io.ackrecovery.pulsar.metadata.MetadataRequests;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Held;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.runtime.DiagnoseSettings;
import io.ackrecovery.pulsar.transactions.CleanUps;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.CleanUp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/** Collects the {@link BrokerFacts} of this broker from memory. Visits no recovery that has finished. */
record LocalSummary(
        PulsarService broker,
        AdminContext node,
        UnfinishedRecoveries unfinished,
        Supplier<HangingReport> lastCheck,
        Predicate<Collection<Coordinators.Local>> hasSkipped,
        DiagnoseSettings settings,
        Executor thread) {

    /** The default operation timeout of Pulsar's clients, which fail if a recovery takes longer. */
    private static final Duration SLOW = Duration.ofSeconds(30);

    /** Limits concurrent requests, to leave room for other messages in the supervisor's mailbox. */
    private static final int AT_ONCE = 64;

    CompletableFuture<BrokerFacts> collect(boolean onlyCoordinators, long now) {
        List<String> logs = unfinished
                .failedOrBegunBefore(now - SLOW.toMillis())
                .filter(log -> !onlyCoordinators || isCoordinator(log))
                .toList();
        BrokerFacts.Transactions transactions = onlyCoordinators ? BrokerFacts.Transactions.NONE : transactions(now);
        return Stages.forEach(logs, AT_ONCE, this::recovery)
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList())
                .thenCombineAsync(
                        node.recoveries().status("", 1),
                        (found, status) -> new BrokerFacts(
                                found.stream()
                                        .filter(each -> isCoordinator(each.log()))
                                        .toList(),
                                RecoveryGroup.merge(found.stream()
                                        .filter(each -> !isCoordinator(each.log()))
                                        .map(RecoveryGroup::of)),
                                status.total(),
                                transactions,
                                BypassedGuards.of(broker),
                                null,
                                full(),
                                node.peers()
                                        .filter(peers -> peers.place().isEmpty())
                                        .map(peers -> node.name())
                                        .orElse(null),
                                certificate().orElse(null),
                                null,
                                MetadataFacts.of(
                                                broker.getBrokerId(),
                                                MetadataRequests.of(broker).stalled())
                                        .orElse(null)),
                        thread);
    }

    /** What the check for hanging transactions has left out, as clauses. */
    List<String> omitted() {
        HangingReport report = lastCheck.get();
        return Stream.concat(
                        report.notExamined().stream(),
                        report.incomplete()
                                ? Stream.of("the open transactions beyond ackRecoveryHangingMaxTransactions")
                                : Stream.empty())
                .map(clause -> "on broker " + node.name() + ", " + clause)
                .toList();
    }

    private Optional<BrokerFacts.Certificate> certificate() {
        return node.peers()
                .flatMap(peers ->
                        peers instanceof BrokerPeers own ? own.certificate().expiry() : Optional.empty())
                .map(expiry -> new BrokerFacts.Certificate(
                        node.name(), expiry.subject(), expiry.at().toEpochMilli(), expiry.isAuthority()));
    }

    private List<BrokerFacts.Full> full() {
        long limit = broker.getConfiguration().getMaxActiveTransactionsPerCoordinator();
        return limit == 0
                ? List.of()
                : Coordinators.local(broker).entrySet().stream()
                        .map(each -> new BrokerFacts.Full(
                                each.getKey(), each.getValue().unfinished().size(), limit))
                        .filter(each -> each.open() >= limit)
                        .toList();
    }

    private static boolean isCoordinator(String log) {
        return LogKind.of(log) == LogKind.COORDINATOR;
    }

    /** A log counts even if its subscription is not known. */
    private CompletionStage<Optional<RecoveryFacts>> recovery(String log) {
        Name name = node.subscriptions().find(log).orElseGet(() -> new Name("", null));
        return node.recoveries()
                .find(log)
                .thenApply(found -> found.flatMap(
                        status -> unfinished.describe(status, name, null, LoadedTopic.servesConsumers(broker, name))));
    }

    private BrokerFacts.Transactions transactions(long now) {
        HangingReport report = lastCheck.get();
        String checkedAt = report.checkedAt();
        long checked = checkedAt == null ? now : Instant.parse(checkedAt).toEpochMilli();
        Stream<Held> hanging = report.transactions().stream()
                .map(each -> new Held(
                        each.transaction(),
                        each.participants().isEmpty()
                                ? ""
                                : each.participants().get(0).topic(),
                        checked - each.shownAge()));
        Set<String> listed = report.transactions().stream()
                .map(HangingReport.Hanging::transaction)
                .collect(Collectors.toSet());
        Map<Long, Coordinators.Local> coordinators = Coordinators.local(broker);
        Collection<Coordinators.Local> ready = coordinators.values();
        Stream<Held> old = ready.stream()
                .flatMap(Coordinators.Local::all)
                .filter(each -> each.age(now) >= settings.heldBackAfter().toMillis())
                // The periodic check reports the other transactions.
                .filter(each -> checkedAt == null || each.isRunning(now))
                .flatMap(each -> held(each, now).stream())
                .filter(each -> !listed.contains(each.transaction()));
        return new BrokerFacts.Transactions(
                ready.size(),
                checkedAt != null,
                sample(hanging, report.incomplete() || report.count() > listed.size()),
                sample(old, false),
                report.notKnown(),
                hasSkipped.test(ready),
                lastingCautions(report, CleanUps.of(broker)),
                HeldTopics.of(openTransactions(), listed, coordinators.keySet()));
    }

    private List<HeldTopics.Open> openTransactions() {
        List<HeldTopics.Open> open = new ArrayList<>();
        broker.getBrokerService().forEachTopic(loaded -> {
            if (loaded instanceof PersistentTopic topic && !topic.isClosingOrDeleting()) {
                new LoadedTopic(topic).openTransactions().forEach(open::add);
            }
        });
        return open;
    }

    static List<String> lastingCautions(HangingReport report, CleanUp cleanUp) {
        return report.transactions().stream()
                .map(hanging -> Requests.facts(hanging.facts(), hanging.hints()))
                .distinct()
                .flatMap(facts -> EndAdvice.of(Ruling.of(facts, cleanUp)).cautions().stream())
                .filter(Caution::lasts)
                .distinct()
                .sorted()
                .map(Caution::line)
                .toList();
    }

    /** Empty if the transaction has not used a topic. Its beginning is 0 if its first record was skipped. */
    private static Optional<Held> held(CoordinatorAnswer.Here here, long now) {
        TxnMeta transaction = here.transaction();
        return Stream.concat(
                        transaction.producedPartitions().stream(),
                        transaction.ackedPartitions().stream().map(TransactionSubscription::getTopic))
                .findFirst()
                .map(topic -> new Held(
                        TxnIds.fromPulsar(transaction.id()).toString(),
                        topic,
                        transaction.getOpenTimestamp() > 0 ? now - here.age(now) : now));
    }

    private static Sample sample(Stream<Held> transactions, boolean isPartial) {
        List<Held> all =
                transactions.sorted(Comparator.comparingLong(Held::since)).toList();
        return new Sample(
                all.stream().limit(Sample.MAX).toList(), all.size() > Sample.MAX || (isPartial && !all.isEmpty()));
    }
}
