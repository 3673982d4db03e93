package io.ackrecovery.differential;

import io.ackrecovery.differential.Answer.Delivered;
import io.ackrecovery.differential.Answer.Entries;
import io.ackrecovery.differential.Answer.Failed;
import io.ackrecovery.differential.Operation.Ack;
import io.ackrecovery.differential.Operation.AckUpTo;
import io.ackrecovery.differential.Operation.Backlog;
import io.ackrecovery.differential.Operation.Checkpoint;
import io.ackrecovery.differential.Operation.ClearBacklog;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.DeadLetter;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.ExpireUpTo;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Receive;
import io.ackrecovery.differential.Operation.Reload;
import io.ackrecovery.differential.Operation.ReturnToStock;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Skip;
import io.ackrecovery.differential.Operation.Stats;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** Performs the operations of one sequence, one after the other, and records the answers without judging them. */
final class Driver implements Side.Player {

    /** Short, because the plug-in may decline a checkpoint. */
    private static final Duration CHECKPOINT_WAIT = Duration.ofMillis(800);

    private final Topic topic;
    private final Settings settings;
    private final String name;
    private final List<Operation> operations;
    private final List<Partition> partitions = new ArrayList<>();
    private final Map<Integer, TxnID> open = new HashMap<>();
    private final List<Answer> answers = new ArrayList<>();
    private Broker broker;
    private boolean hasDelayedSeek;

    /** @param name of a topic that does not exist yet */
    Driver(Sequence sequence, String name) {
        this.topic = sequence.topic();
        this.settings = sequence.settings();
        this.name = name;
        this.operations = sequence.operations();
        for (Messages messages : topic.partitions()) {
            String suffix = topic.partitions().size() == 1 ? "" : "-partition-" + partitions.size();
            partitions.add(new Partition(sequence, name + suffix, messages));
        }
    }

    List<Answer> answers() {
        return List.copyOf(answers);
    }

    @Override
    public boolean hasNext() {
        return answers.size() < operations.size() && answers.stream().noneMatch(Failed.class::isInstance);
    }

    @Override
    public boolean hasReturnedToStock() {
        return operations.subList(0, answers.size()).contains(new ReturnToStock());
    }

    @Override
    public void moveTo(Broker next) throws Exception {
        broker = next;
        for (Partition partition : partitions) {
            partition.moveTo(next);
            if (!answers.isEmpty() && operations.get(answers.size() - 1).equals(new Kill(Cursor.LEDGER_LOST))) {
                partition.internals().deleteCursorLedger();
            }
        }
    }

    @Override
    public void proceed() {
        try {
            if (answers.isEmpty() && !hasDelayedSeek) {
                createTopic();
            }
            boolean leave = false;
            while (!leave) {
                hasDelayedSeek = !hasDelayedSeek && isSeekBeforeKill(answers.size());
                if (hasDelayedSeek) {
                    return;
                }
                Operation operation = operations.get(answers.size());
                Answer answer = perform(operation);
                leave = answers.size() == operations.size() - 1
                        || operation instanceof Kill
                        || operation instanceof ReturnToStock && broker.hasPlugin();
                for (Partition partition : partitions) {
                    partition.internals().awaitCursorWrites();
                    if (leave) {
                        partition.detach();
                    }
                }
                answers.add(answer);
            }
        } catch (Exception failed) {
            answers.add(new Failed(failed.toString()));
        }
    }

    /** The kill waits for all other sequences. That would leave the plug-in the time for a checkpoint. */
    private boolean isSeekBeforeKill(int step) {
        return operations.get(step) instanceof Seek
                && step + 1 < operations.size()
                && operations.get(step + 1) instanceof Kill;
    }

    @Override
    public void beforeKill() {
        if (hasDelayedSeek) {
            proceed();
        }
    }

    private void createTopic() throws Exception {
        if (partitions.size() > 1) {
            broker.admin().topics().createPartitionedTopic(name, partitions.size());
        }
        for (Partition partition : partitions) {
            partition.publish();
        }
    }

    private Answer perform(Operation operation) throws Exception {
        if (operation instanceof Ack ack) {
            return partitionOf(ack.messages().first()).acknowledge(ack.messages(), Optional.empty());
        } else if (operation instanceof AckUpTo ack) {
            return partitionOf(ack.message()).acknowledgeUpTo(ack.message(), Optional.empty());
        } else if (operation instanceof TxnAck ack) {
            Partition partition = partitionOf(ack.messages().first());
            return partition.acknowledge(ack.messages(), Optional.of(join(id(ack.transaction()), partition)));
        } else if (operation instanceof TxnAckUpTo ack) {
            Partition partition = partitionOf(ack.message());
            return partition.acknowledgeUpTo(ack.message(), Optional.of(join(id(ack.transaction()), partition)));
        } else if (operation instanceof Skip skip) {
            return partitions.get(skip.partition()).skip(skip.entries());
        } else if (operation instanceof Receive) {
            return receive(Messages.NONE);
        } else if (operation instanceof DeadLetter letter) {
            return receive(letter.entry());
        } else if (operation instanceof Backlog) {
            return backlog();
        } else if (operation instanceof Stats stats) {
            return partitionOf(stats.entry().first()).stats(stats.entry(), open.values());
        } else if (operation instanceof End end) {
            end(id(end.transaction()), end.ending());
            open.remove(end.transaction());
        } else if (operation instanceof Seek seek) {
            partitionOf(seek.message()).seek(seek.message(), seek.by());
        } else if (operation instanceof ClearBacklog clear) {
            partitions.get(clear.partition()).clearBacklog();
        } else if (operation instanceof ExpireUpTo expiry) {
            partitionOf(expiry.message()).expireUpTo(expiry.message());
        } else if (operation instanceof Checkpoint) {
            checkpoint();
        } else {
            prepare((Reload) operation);
        }
        return Answer.DONE;
    }

    private TxnID id(int transaction) throws Exception {
        if (!open.containsKey(transaction)) {
            open.put(transaction, broker.begin());
        }
        return open.get(transaction);
    }

    private TxnID join(TxnID id, Partition partition) throws Exception {
        Wait.get(broker.coordinator().addSubscriptionToTxnAsync(id, partition.name(), Partition.SUBSCRIPTION));
        return id;
    }

    private void end(TxnID id, Ending ending) throws Exception {
        Wait.get(
                switch (ending) {
                    case COMMIT -> broker.coordinator().commitAsync(id);
                    case ABORT -> broker.coordinator().abortAsync(id);
                    case ADMIN_ABORT -> broker.admin().transactions().abortTransactionAsync(id);
                    // What the coordinator's timer calls. A real timeout would strike at another step on each side.
                    case TIMEOUT ->
                        broker.service()
                                .getTransactionMetadataStoreService()
                                .endTransaction(id, TxnAction.ABORT_VALUE, true);
                });
    }

    private Answer receive(Messages deadLetter) throws Exception {
        Messages received = Messages.NONE;
        for (Partition partition : partitions) {
            received = received.plus(partition.receive(deadLetter));
        }
        return new Delivered(received);
    }

    private Answer backlog() throws Exception {
        long entries = 0;
        for (Partition partition : partitions) {
            entries += partition.backlog();
        }
        return new Entries(entries);
    }

    private void checkpoint() throws Exception {
        for (Partition partition : partitions) {
            partition.attach();
            Internals internals = partition.internals();
            Optional<Position> end = internals.log().map(ManagedLedger::getLastConfirmedEntry);
            for (int i = 0; i < Broker.ENTRIES_FOR_CHECKPOINT; i++) {
                end(join(broker.begin(), partition), Ending.COMMIT);
            }
            if (broker.hasPlugin() && !settings.replayOnly() && end.isPresent()) {
                Wait.atMost(CHECKPOINT_WAIT, () -> internals.isLogTrimmedBeyond(end.get()));
            }
        }
    }

    private void prepare(Reload reload) throws Exception {
        for (Partition partition : partitions) {
            if (!(reload instanceof Kill kill)) {
                partition.unload();
            } else if (kill.cursor() == Cursor.CURRENT) {
                partition.internals().writeCursor();
            }
        }
    }

    private Partition partitionOf(int message) {
        return partitions.get(topic.partitionIndex(message));
    }
}
