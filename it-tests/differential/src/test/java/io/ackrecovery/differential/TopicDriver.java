package io.ackrecovery.differential;

import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicAnswer.Delivered;
import io.ackrecovery.differential.TopicAnswer.Failed;
import io.ackrecovery.differential.TopicAnswer.Unfinished;
import io.ackrecovery.differential.TopicOperation.Begin;
import io.ackrecovery.differential.TopicOperation.Decide;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Kill;
import io.ackrecovery.differential.TopicOperation.ListTransactions;
import io.ackrecovery.differential.TopicOperation.Log;
import io.ackrecovery.differential.TopicOperation.LoseRetainedLedger;
import io.ackrecovery.differential.TopicOperation.Message;
import io.ackrecovery.differential.TopicOperation.Outage;
import io.ackrecovery.differential.TopicOperation.Receive;
import io.ackrecovery.differential.TopicOperation.Resend;
import io.ackrecovery.differential.TopicOperation.Send;
import io.ackrecovery.differential.TopicOperation.Snapshot;
import io.ackrecovery.differential.TopicOperation.Trim;
import io.ackrecovery.differential.TopicOperation.Unload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.ManagedLedgerInfo;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.Policies;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;

/**
 * Performs the operations of one sequence and records the answers without judging them. During an outage, it repeats
 * failed requests as an application would.
 */
final class TopicDriver implements Side.Player {

    private static final Duration BACKOFF = Duration.ofMillis(500);

    private final TopicSequence sequence;
    private final TopicName name;
    private final TransactionCoordinatorID coordinatorId;
    private final Map<Integer, TxnID> transactions = new HashMap<>();
    private final List<TopicAnswer> answers = new ArrayList<>();
    private Broker broker;
    private CoordinatorInternals coordinator;
    private List<Message> lastSent = List.of();
    private Position acknowledged = PositionFactory.EARLIEST;
    private long lostLedger = -1;

    /** The log of the last outage, until a step has waited for its recovery. */
    private Optional<Log> disturbed = Optional.empty();

    /** One for each part of the last outage. */
    private List<CompletableFuture<Void>> returns = List.of();

    /** @param name in a namespace that does not exist yet */
    TopicDriver(TopicSequence sequence, TopicName name, TransactionCoordinatorID coordinatorId) {
        this.sequence = sequence;
        this.name = name;
        this.coordinatorId = coordinatorId;
    }

    List<TopicAnswer> answers() {
        return List.copyOf(answers);
    }

    @Override
    public boolean hasNext() {
        return answers.size() < sequence.steps().size() && answers.stream().noneMatch(Failed.class::isInstance);
    }

    @Override
    public boolean hasReturnedToStock() {
        return false;
    }

    @Override
    public void moveTo(Broker next) {
        broker = next;
        coordinator = new CoordinatorInternals(next.service(), coordinatorId);
    }

    @Override
    public void proceed() {
        try {
            takeNamespace();
            TopicOperation operation;
            do {
                operation = sequence.operations().get(answers.size());
                answers.add(perform(operation));
            } while (hasNext() && !(operation instanceof Kill));
        } catch (Exception failed) {
            answers.add(new Failed(failed.toString()));
        }
    }

    private void takeNamespace() throws Exception {
        if (answers.isEmpty()) {
            Policies policies = new Policies();
            policies.replication_clusters =
                    Set.of(broker.service().getConfiguration().getClusterName());
            policies.deduplicationEnabled = sequence.deduplication();
            broker.admin().namespaces().createNamespace(name.getNamespace(), policies);
        }
        broker.admin().lookups().lookupTopic(name.toString());
        if (answers.isEmpty()) {
            recovered().subscribe();
        }
    }

    /** These operations do not wait for the end of an outage. */
    private TopicAnswer perform(TopicOperation operation) throws Exception {
        if (operation instanceof Send send) {
            return send(send.messages());
        } else if (operation instanceof Resend) {
            return send(lastSent);
        } else if (operation instanceof Begin begin) {
            begin(begin.transactions());
        } else if (operation instanceof End end) {
            end(id(end.transaction()), end.ending());
        } else if (operation instanceof Trim) {
            trim();
        } else {
            awaitEndOfOutage();
            return performUndisturbed(operation);
        }
        return TopicAnswer.DONE;
    }

    private TopicAnswer performUndisturbed(TopicOperation operation) throws Exception {
        if (operation instanceof Receive receive) {
            return receive(receive.acknowledge());
        } else if (operation instanceof ListTransactions) {
            List<TxnID> unfinished = retrying(coordinator::unfinished);
            return new Unfinished(Messages.union(transactions.keySet().stream()
                    .filter(number -> unfinished.contains(transactions.get(number)))
                    .map(Messages::of)));
        } else if (operation instanceof Decide decide) {
            decide(id(decide.transaction()), decide.commit());
        } else if (operation instanceof Snapshot) {
            recovered().takeSnapshot();
        } else if (operation instanceof LoseRetainedLedger) {
            loseRetainedLedger();
        } else if (operation instanceof Unload unload) {
            unload(unload.log());
        } else if (operation instanceof Outage outage) {
            start(outage);
        }
        return TopicAnswer.DONE;
    }

    private TxnID id(int transaction) throws Exception {
        begin(List.of(transaction));
        return transactions.get(transaction);
    }

    private void begin(List<Integer> numbers) throws Exception {
        if (numbers.isEmpty()) {
            return;
        }
        retrying(coordinator::load);
        Map<Integer, CompletableFuture<TxnID>> begun = new HashMap<>();
        numbers.stream()
                .distinct()
                .filter(number -> !transactions.containsKey(number))
                .forEach(number -> begun.put(number, coordinator.begin(name)));
        for (var transaction : begun.entrySet()) {
            TxnID id = Wait.get(transaction.getValue());
            if (transactions.containsValue(id)) {
                throw new IOException("transaction " + id + " was assigned twice");
            }
            transactions.put(transaction.getKey(), id);
        }
    }

    private TopicAnswer send(List<Message> messages) throws Exception {
        begin(messages.stream()
                .filter(Message::isTransactional)
                .map(Message::transaction)
                .toList());
        Pipeline pipeline = new Pipeline(messages, transactions);
        TopicAnswer answer = request(() -> {
            TopicInternals topic = retrying(this::load);
            Wait.until(
                    "the last producer has left",
                    () -> topic.topic().getProducers().isEmpty());
            try (WireProducer producer = new WireProducer(port())) {
                producer.attach(name.toString());
                TopicAnswer sent = pipeline.send(producer, topic);
                topic.awaitMarkers();
                return sent;
            }
        });
        lastSent = pipeline.confirmed();
        return answer;
    }

    private void end(TxnID transaction, Ending ending) throws Exception {
        if (!coordinator.unfinished().contains(transaction)) {
            throw new IOException("the coordinator does not have " + transaction);
        }
        request(() -> {
            // The coordinator may have finished a request that has failed.
            if (coordinator.unfinished().contains(transaction)) {
                coordinator.end(transaction, ending);
            }
            return transaction;
        });
        recovered().awaitAborts();
    }

    private void decide(TxnID transaction, boolean commit) throws Exception {
        coordinator.decide(transaction, commit);
        coordinator.unload();
        Wait.until(
                "the transaction has ended",
                () -> !retrying(coordinator::unfinished).contains(transaction));
        recovered().awaitAborts();
    }

    private TopicAnswer receive(boolean acknowledge) throws Exception {
        TopicInternals topic = recovered();
        String reader = "reader" + answers.size();
        List<WireConsumer.Delivery> deliveries;
        try (WireConsumer consumer = new WireConsumer(port())) {
            consumer.read(name.toString(), reader, acknowledged);
            consumer.grantPermits();
            topic.awaitDispatched(reader);
            deliveries = consumer.deliveries();
            consumer.detach();
        }
        if (acknowledge && !deliveries.isEmpty()) {
            acknowledged = deliveries.get(deliveries.size() - 1).position();
            topic.acknowledgeUpTo(acknowledged);
        }
        return new Delivered(
                deliveries.stream().map(delivery -> (int) delivery.sequenceId()).toList());
    }

    private void trim() throws Exception {
        TopicInternals topic = retrying(this::load);
        // Lets a replay get as far as an outage allows.
        Wait.atMost(BACKOFF, () -> disturbed.isEmpty() || topic.isReady());
        topic.trim();
    }

    private void loseRetainedLedger() throws Exception {
        recovered().takeSnapshot();
        unload(Log.TOPIC);
        ManagedLedgerInfo stored = broker.service()
                .getDefaultManagedLedgerFactory()
                .getManagedLedgerInfo(name.getPersistenceNamingEncoding());
        long first = stored.ledgers.get(0).ledgerId;
        boolean passed = stored.cursors.values().stream()
                .allMatch(cursor -> cursor.markDelete != null && cursor.markDelete.ledgerId > first);
        if (passed && first > lostLedger && first < acknowledged.getLedgerId()) {
            lostLedger = first;
            broker.service().getBookKeeperClient().deleteLedger(lostLedger);
        }
    }

    private void unload(Log log) throws Exception {
        if (log == Log.COORDINATOR) {
            coordinator.unload();
        } else if (loaded().isPresent()) {
            recovered().unload();
        }
    }

    private void start(Outage outage) throws Exception {
        unload(outage.log());
        String log = outage.log() == Log.TOPIC ? name.getPersistenceNamingEncoding() : coordinator.log();
        List<Long> ledgers = ledgers(log);
        List<Long> segments =
                ledgers(name.getNamespace() + "/persistent/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS);
        Outages outages = broker.outages();
        returns = outage.faults().stream()
                .map(fault -> outages.start(
                        fault,
                        switch (fault.part()) {
                            case SNAPSHOTS -> List.of(name.getNamespace());
                            case SEGMENTS -> segments;
                            case LOG_METADATA -> List.of(log);
                            case LEDGER, LEDGER_METADATA ->
                                ledgers.isEmpty() ? ledgers : List.of(ledgers.get(fault.ledger() % ledgers.size()));
                        }))
                .toList();
        disturbed = Optional.of(outage.log());
        if (outage.log() == Log.TOPIC) {
            broker.service().getBrokerService().getOrCreateTopic(name.toString());
        } else {
            coordinator.beginLoad();
        }
    }

    private List<Long> ledgers(String log) throws Exception {
        ManagedLedgerFactory factory = broker.service().getDefaultManagedLedgerFactory();
        return Wait.get(factory.asyncExists(log))
                ? factory.getManagedLedgerInfo(log).ledgers.stream()
                        .map(ledger -> ledger.ledgerId)
                        .toList()
                : List.of();
    }

    private void awaitEndOfOutage() throws Exception {
        if (disturbed.isPresent()) {
            if (disturbed.get() == Log.TOPIC) {
                recovered();
            } else {
                retrying(coordinator::load);
            }
            returns.forEach(part -> part.complete(null));
            disturbed = Optional.empty();
        }
    }

    private TopicInternals recovered() throws Exception {
        return retrying(() -> {
            TopicInternals topic = load();
            topic.awaitRecovery();
            return topic;
        });
    }

    private TopicInternals load() throws Exception {
        return new TopicInternals(
                (PersistentTopic) Wait.get(broker.service().getBrokerService().getOrCreateTopic(name.toString())));
    }

    private Optional<TopicInternals> loaded() {
        return broker.service()
                .getBrokerService()
                .getTopicReference(name.toString())
                .map(topic -> new TopicInternals((PersistentTopic) topic));
    }

    private <T> T request(Callable<T> call) throws Exception {
        return disturbed.isPresent() ? retrying(call) : call.call();
    }

    private <T> T retrying(Callable<T> call) throws Exception {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.call();
            } catch (IOException | ExecutionException | RuntimeException failed) {
                if (System.nanoTime() - start > Wait.LIMIT.toNanos()
                        || loaded().filter(TopicInternals::isStopped).isPresent()) {
                    throw failed;
                }
                Thread.sleep(BACKOFF.toMillis());
            }
        }
    }

    private int port() {
        return broker.service().getBrokerListenPort().orElseThrow();
    }
}
