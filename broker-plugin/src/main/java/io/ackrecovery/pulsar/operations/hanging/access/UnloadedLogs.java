package io.ackrecovery.pulsar.operations.hanging.access;

import com.google.common.collect.Sets;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.ForeignCoordinator;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/** Reads topics, subscriptions and coordinators from the bookies, whether or not a broker has loaded them. */
public record UnloadedLogs(PulsarService broker, PulsarCalls calls) {

    /** Without the policies of a topic, whose lookup would load system topics. Has no offloader. */
    public CompletableFuture<StoredLogs> open() {
        ServiceConfiguration conf = broker.getConfiguration();
        return open(
                broker.getDefaultManagedLedgerFactory(),
                new ManagedLedgerConfig()
                        .setPassword(conf.getManagedLedgerPassword())
                        .setDigestType(conf.getManagedLedgerDigestType()));
    }

    /** With the offloader of the topic if this broker has loaded it, otherwise with that of its namespace. */
    public CompletableFuture<StoredLogs> openWithOffloader(FoundLog log) {
        return calls.make(() -> configOf(TopicName.get(log.topic().orElseThrow())))
                .thenCompose(config -> open(broker.getDefaultManagedLedgerFactory(), config));
    }

    private CompletableFuture<ManagedLedgerConfig> configOf(TopicName topic) {
        BrokerService service = broker.getBrokerService();
        if (service.getTopicReference(topic.toString()).orElse(null) instanceof PersistentTopic loaded) {
            return CompletableFuture.completedFuture(loaded.getManagedLedger().getConfig());
        }
        // Pulsar looks up no topic policies for this system topic, so nothing is loaded.
        return service.getManagedLedgerConfig(TopicName.get(
                "persistent://" + topic.getNamespace() + "/" + SystemTopicNames.NAMESPACE_EVENTS_LOCAL_NAME));
    }

    /** With the storage class and the tiered storage of a loaded log. */
    public CompletableFuture<StoredLogs> openLike(TopicName topic, ManagedLedgerConfig config) {
        return open(
                broker.getBrokerService().getManagedLedgerFactoryForTopic(topic, config.getStorageClassName()), config);
    }

    private CompletableFuture<StoredLogs> open(ManagedLedgerFactory storage, ManagedLedgerConfig config) {
        if (!(storage instanceof ManagedLedgerFactoryImpl factory)) {
            return CompletableFuture.failedFuture(new IllegalStateException("the logs are not stored in BookKeeper"));
        }
        return calls.make(factory::getBookKeeper)
                .thenApply(client -> new StoredLogs(
                        broker.getLocalMetadataStore(),
                        new StoredMetadata(factory.getMetaStore(), client, config),
                        calls.thread()));
    }

    /** Payload processors apply to topics, but not to the logs of subscriptions and coordinators. */
    public boolean canDecodeTopics() {
        return broker.getConfiguration().getBrokerEntryPayloadProcessors().isEmpty();
    }

    /** Why a search can miss markers without a failure. */
    public Optional<String> blindSpot() {
        if (!canDecodeTopics()) {
            return Optional.of("brokerEntryPayloadProcessors changes how messages are stored");
        }
        return broker.getManagedLedgerStorage().getStorageClasses().size() > 1
                ? Optional.of("only the default storage class is read")
                : Optional.empty();
    }

    /** False in case of doubt. */
    CompletableFuture<Boolean> isTerminated(String topic) {
        return calls.make(() -> open().thenCompose(logs ->
                        StoredMetadata.isTerminated(logs.metadata().metaStore(), TopicNames.managedLedgerOf(topic))))
                .exceptionally(unknown -> false);
    }

    /**
     * What some entries of a log say about some transactions.
     *
     * @param read passes on the entries, and returns whether they are complete
     * @param onEntry returns whether to continue; the facts of a read that it ends are not valid
     */
    public CompletableFuture<Read> trace(
            FoundLog log,
            Set<TxnId> transactions,
            Function<Predicate<LogEntry>, CompletableFuture<Boolean>> read,
            BooleanSupplier onEntry) {
        Traces traces = new Traces(log.kind(), transactions);
        return read.apply(entry -> {
                    traces.add(entry);
                    return onEntry.getAsBoolean();
                })
                .thenCompose(isComplete -> {
                    boolean isOpenInTopic = log.kind() != LogKind.PENDING_ACKS
                            && traces.seen().stream()
                                    .anyMatch(each -> traces.of(each).isOpen());
                    return (isOpenInTopic ? isTerminated(log.asTopic()) : CompletableFuture.completedFuture(false))
                            .thenApply(isTerminated -> new Read(log.kind(), traces, isTerminated, isComplete));
                });
    }

    /** @param isComplete false if entries are lost that no operator has skipped */
    public record Read(LogKind kind, Traces traces, boolean isTerminated, boolean isComplete) {

        /** The wanted transactions of which the log has anything. */
        public Set<TxnId> seen() {
            return traces.seen();
        }

        public boolean hasOtherOpen() {
            return traces.hasOtherOpen();
        }

        public Set<Fact> facts(TxnId transaction) {
            Trace trace = traces.of(transaction);
            return kind == LogKind.PENDING_ACKS ? trace.inSubscription() : trace.inTopic(isTerminated);
        }
    }

    /** The transactions that a coordinator's log has open and not in doubt. None if that cannot be read. */
    public CompletableFuture<Set<TxnId>> timingOut(long coordinator) {
        return openBeforeLastSkip(coordinator, Optional.of(LogPosition.EARLIEST))
                .<Set<TxnId>>thenApply(open -> open.isComplete()
                        ? Sets.difference(Set.copyOf(open.all()), Set.copyOf(open.earlier()))
                        : Set.of())
                .exceptionally(unreadable -> Set.of());
    }

    /** The transactions of a coordinator that have not ended, by number. Fails if the log cannot be read to its end. */
    CompletableFuture<Map<Long, Status>> unfinished(long coordinator) {
        return openBeforeLastSkip(coordinator, Optional.of(LogPosition.EARLIEST))
                .thenApply(open -> open.requireComplete().unfinished().stream()
                        .collect(Collectors.toMap(
                                each -> each.records().get(0).txnId().leastBits(), Unfinished::status)));
    }

    /** Reads the coordinator's log only if that has a skip. False at a new loss, at which a load would stop. */
    CompletableFuture<Boolean> hasDoubts(long coordinator) {
        return openBeforeLastSkip(coordinator, Optional.empty())
                .thenApply(open -> open.isComplete() && !open.earlier().isEmpty())
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof LogLoss
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * What the metadata store has about a coordinator's damaged log. A skip, a repair and a load each change it.
     *
     * @param ledgers only the ids, because Pulsar gives an open ledger a new timestamp at each read
     */
    public record Damage(ApprovedGaps skips, Losses losses, List<Long> ledgers) {}

    /** Empty if the log has no skip and no stored loss, and thus no transaction in doubt. Asks no bookie. */
    public CompletableFuture<Optional<Damage>> damage(long coordinator) {
        String name = LogKind.logOfCoordinator(coordinator);
        return calls.make(() -> open().thenCompose(logs -> new StoredLosses(broker.getLocalMetadataStore())
                .of(name)
                .thenCompose(losses -> damage(logs.metadata(), name, losses))));
    }

    private static CompletableFuture<Optional<Damage>> damage(StoredMetadata metadata, String log, Losses losses) {
        return metadata.approved(log)
                .thenCompose(skips -> skips.isEmpty() && losses.equals(Losses.NONE)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : ledgers(metadata, log)
                                .thenApply(listed -> listed.map(ids -> new Damage(skips, losses, ids))));
    }

    /** Empty if the log does not exist, as with the losses of a deleted Pulsar cluster. */
    private static CompletableFuture<Optional<List<Long>>> ledgers(StoredMetadata metadata, String log) {
        return metadata.metaStore()
                .asyncExists(log)
                .thenCompose(exists -> exists
                        ? metadata.ledgers(log)
                                .thenApply(ledgers -> Optional.of(
                                        ledgers.stream().map(each -> each.id()).toList()))
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    /** The transactions that a load of this coordinator would put in doubt. Fails if the log cannot be read to its end. */
    public CompletableFuture<List<Unfinished>> inDoubt(long coordinator) {
        return openBeforeLastSkip(coordinator, Optional.empty())
                .thenApply(open -> open.requireComplete().inDoubt());
    }

    /** @param withoutSkip the position for a log that has no skip; if empty, such a log is not read */
    private CompletableFuture<Open> openBeforeLastSkip(long coordinator, Optional<LogPosition> withoutSkip) {
        String name = LogKind.logOfCoordinator(coordinator);
        return calls.read(isAwaited -> open().thenCompose(logs -> logs.open(name, Set.of())
                .thenCompose(log -> lastSkip(log)
                        .or(() -> withoutSkip)
                        .map(position -> openBefore(logs, log, position, entry -> isAwaited.getAsBoolean()))
                        .orElseGet(() -> log.close().thenApply(closed -> new Open(List.of(), List.of(), true))))));
    }

    private static Optional<LogPosition> lastSkip(PendingAckLog log) {
        return Stream.of(
                        log.approved().entries().stream(),
                        log.approved().ledgers().stream().map(ledger -> new LogPosition(ledger, Long.MAX_VALUE)),
                        log.givenUp().stream().map(LogGap::resumeAt))
                .flatMap(skips -> skips)
                .max(Comparator.naturalOrder());
    }

    /**
     * The transactions of a coordinator that are open where a gap begins, or after the last of its scattered
     * entries. Fails after the timeout.
     */
    public CompletableFuture<List<TxnId>> openAt(
            String coordinator, LogGap gap, Set<LogPosition> scattered, Duration timeout) {
        LogPosition end = scattered.isEmpty() ? gap.first() : gap.resumeAt();
        return new PulsarCalls(calls.thread(), timeout)
                .read(isAwaited -> open().thenCompose(logs -> logs.open(coordinator, Set.of(end.ledgerId()))
                        .thenCompose(log -> {
                            log.omit(scattered);
                            return openBefore(
                                    logs, log, end, entry -> isAwaited.getAsBoolean() && end.isAfter(entry.position()));
                        })
                        .thenApply(Open::earlier)));
    }

    /**
     * The open transactions of a coordinator.
     *
     * @param unfinished also those that are committing or aborting
     * @param isComplete false if the log has a loss that is not skipped
     */
    private record Open(List<TxnId> all, List<Unfinished> unfinished, boolean isComplete) {

        Open requireComplete() {
            if (!isComplete) {
                throw new IllegalStateException("its log has a loss that is not skipped");
            }
            return this;
        }

        /** Those that have begun before a given position. */
        List<Unfinished> inDoubt() {
            return unfinished.stream().filter(Unfinished::inDoubt).toList();
        }

        List<TxnId> earlier() {
            return inDoubt().stream()
                    .map(transaction -> transaction.records().get(0).txnId())
                    .toList();
        }
    }

    private static CompletionStage<Open> openBefore(
            StoredLogs logs, PendingAckLog log, LogPosition position, Predicate<LogEntry> isWanted) {
        CoordinatorRecordReader reader = new CoordinatorRecordReader();
        return logs.metadata().cursor(log.name(), LogKind.COORDINATOR.cursor()).thenCompose(cursor -> {
            CoordinatorTransactions replay = new CoordinatorTransactions(new ForeignCoordinator(cursor::isDeleted));
            replay.onSkipped(new LogGap(LogPosition.EARLIEST, position, LogGap.UNKNOWN));
            return logs.read(log, entry -> {
                        boolean more = isWanted.test(entry);
                        replay.apply(more ? List.of(records(reader, entry)) : List.of());
                        return more;
                    })
                    .thenApply(isComplete -> new Open(replay.open(), replay.finish(), isComplete));
        });
    }

    private static List<CoordinatorRecord> records(CoordinatorRecordReader reader, LogEntry entry) {
        try {
            return reader.read(entry);
        } catch (MalformedRecord reportedByTheRecovery) {
            return List.of();
        }
    }
}
