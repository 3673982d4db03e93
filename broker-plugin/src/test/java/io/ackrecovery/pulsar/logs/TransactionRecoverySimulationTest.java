package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.TransactionRecovery;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.common.protocol.Markers;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Recovers coordinators and transaction buffers while calls fail, and after a ledger was lost and skipped. Compares the result with what the
 * transactions have really done.
 */
@Tag("slow")
class TransactionRecoverySimulationTest {

    private static final int SEEDS =
            Integer.getInteger("simulation.seeds", Boolean.getBoolean("long.tests") ? 1_000 : 100);
    private static final Config CONFIG = ConfigFactory.load();
    private static final int STEPS = 60;

    /** What a transaction has really done. */
    private enum Truth {
        OPEN,
        COMMITTED,
        ABORTED
    }

    @ParameterizedTest
    @EnumSource(
            value = LogKind.class,
            names = {"COORDINATOR", "TRANSACTION_BUFFER"})
    void noLossEndsAnOpenTransactionOrRevivesAnEndedOne(LogKind kind) {
        IntStream.range(0, SEEDS)
                .forEach(seed -> assertThat(new Run(seed, kind).violations())
                        .as("seed %d", seed)
                        .isEmpty());
    }

    private static final class Run implements RecoveryObserver {
        private final LogKind kind;
        private final String log;
        private final SplittableRandom random;
        private final VirtualWorld world;
        private final InMemoryLogs logs;
        private final Map<TxnId, Truth> truth = new TreeMap<>();
        private final Map<LogPosition, TxnId> written = new TreeMap<>();
        private final List<String> violations = new ArrayList<>();
        private ActorRef<Command> supervisor;
        private ActorRef<Object> replies;
        private Outcome outcome;

        Run(long seed, LogKind kind) {
            this.kind = kind;
            log = kind == LogKind.COORDINATOR
                    ? "pulsar/system/persistent/__transaction_log_1"
                    : LogKind.bufferOf("tenant/namespace/persistent/topic");
            random = new SplittableRandom(seed);
            world = new VirtualWorld(seed, CONFIG);
            logs = new InMemoryLogs(world.executor());
        }

        List<String> violations() {
            try (world) {
                write();
                Set<TxnId> readable = new HashSet<>(written.values());
                boolean loss = logs.ledgers(log).size() > 2 && random.nextBoolean();
                if (loss) {
                    long lost = logs.ledgers(log)
                            .get(random.nextInt(logs.ledgers(log).size() - 1));
                    logs.deleteLedger(log, lost);
                    readable.clear();
                    written.forEach((position, transaction) -> {
                        if (position.ledgerId() != lost) {
                            readable.add(transaction);
                        }
                    });
                }
                logs.faults((name, call, nth) -> random.nextInt(4) == 0
                        ? Fault.fail(new LogUnavailable("no answer to " + call, null))
                        : Fault.none());
                if (kind == LogKind.COORDINATOR) {
                    checkCoordinator(readable, loss);
                } else {
                    checkBuffer(readable, loss);
                }
            }
            return violations;
        }

        private void write() {
            List<TxnId> open = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                if (open.isEmpty() || random.nextInt(3) == 0) {
                    TxnId transaction = new TxnId(1, truth.size());
                    open.add(transaction);
                    truth.put(transaction, Truth.OPEN);
                    append(transaction, begin(transaction));
                } else if (random.nextInt(3) > 0) {
                    TxnId transaction = open.remove(random.nextInt(open.size()));
                    boolean commit = random.nextBoolean();
                    truth.put(transaction, commit ? Truth.COMMITTED : Truth.ABORTED);
                    end(transaction, commit).forEach(entry -> append(transaction, entry));
                }
                if (random.nextInt(8) == 0) {
                    logs.roll(log);
                }
            }
        }

        private void append(TxnId transaction, ByteBuf entry) {
            written.put(logs.append(log, ByteBufUtil.getBytes(entry)), transaction);
        }

        private ByteBuf begin(TxnId transaction) {
            if (kind == LogKind.COORDINATOR) {
                return record(transaction, TransactionMetadataOp.NEW, TxnStatus.OPEN, TxnStatus.OPEN);
            }
            MessageMetadata metadata = new MessageMetadata()
                    .setProducerName("producer")
                    .setSequenceId(1)
                    .setPublishTime(1)
                    .setTxnidMostBits(transaction.mostBits())
                    .setTxnidLeastBits(transaction.leastBits());
            return Commands.serializeMetadataAndPayload(
                    Commands.ChecksumType.Crc32c, metadata, Unpooled.wrappedBuffer(new byte[5]));
        }

        private List<ByteBuf> end(TxnId transaction, boolean commit) {
            if (kind == LogKind.COORDINATOR) {
                TxnStatus decided = commit ? TxnStatus.COMMITTING : TxnStatus.ABORTING;
                TxnStatus ended = commit ? TxnStatus.COMMITTED : TxnStatus.ABORTED;
                return List.of(
                        record(transaction, TransactionMetadataOp.UPDATE, TxnStatus.OPEN, decided),
                        record(transaction, TransactionMetadataOp.UPDATE, decided, ended));
            }
            return List.of(
                    commit
                            ? Markers.newTxnCommitMarker(1, transaction.mostBits(), transaction.leastBits())
                            : Markers.newTxnAbortMarker(1, transaction.mostBits(), transaction.leastBits()));
        }

        private ByteBuf record(TxnId transaction, TransactionMetadataOp operation, TxnStatus from, TxnStatus to) {
            ByteBuf entry = Unpooled.buffer();
            new TransactionMetadataEntry()
                    .setTxnidMostBits(transaction.mostBits())
                    .setTxnidLeastBits(transaction.leastBits())
                    .setMetadataOp(operation)
                    .setExpectedStatus(from)
                    .setNewStatus(to)
                    .setMaxLocalTxnId(truth.size() - 1)
                    .writeTo(entry);
            return entry;
        }

        private void checkCoordinator(Set<TxnId> readable, boolean loss) {
            Set<TxnId> deleted = new HashSet<>();
            CoordinatorTransactions transactions = new CoordinatorTransactions(new CoordinatorTransactions.Owner() {
                @Override
                public boolean isDeleted(CoordinatorRecord record) {
                    return false;
                }

                @Override
                public void delete(List<CoordinatorRecord> records) {
                    records.forEach(record -> deleted.add(record.txnId()));
                }

                @Override
                public void deleteBefore(LogPosition entry) {
                    written.forEach((position, transaction) -> {
                        if (entry.isAfter(position)) {
                            deleted.add(transaction);
                        }
                    });
                }
            });
            recover(transactions);
            Set<TxnId> kept = new HashSet<>();
            for (Unfinished unfinished : transactions.finish()) {
                TxnId transaction = unfinished.records().get(0).txnId();
                kept.add(transaction);
                boolean revived = unfinished.status() == Status.OPEN && truth.get(transaction) != Truth.OPEN;
                require(loss || !unfinished.inDoubt(), transaction + " is in doubt without a loss");
                require(!revived || unfinished.inDoubt(), transaction + " has ended, but is open again");
            }
            deleted.forEach(transaction ->
                    require(truth.get(transaction) != Truth.OPEN, "records of " + transaction + " are deleted"));
            requireOpen(readable, kept);
        }

        private void checkBuffer(Set<TxnId> readable, boolean loss) {
            BufferTransactions transactions = new BufferTransactions(aborted -> false);
            recover(transactions);
            Set<TxnId> inDoubt = transactions.inDoubt();
            require(loss || inDoubt.isEmpty(), inDoubt + " are in doubt without a loss");
            transactions.open().keySet().stream()
                    .filter(transaction -> !inDoubt.contains(transaction))
                    .forEach(transaction -> require(
                            truth.get(transaction) == Truth.OPEN, transaction + " has ended, but is open again"));
            transactions
                    .aborted()
                    .keySet()
                    .forEach(transaction ->
                            require(truth.get(transaction) == Truth.ABORTED, transaction + " was not aborted"));
            requireOpen(readable, transactions.open().keySet());
        }

        private void requireOpen(Set<TxnId> readable, Set<TxnId> kept) {
            readable.stream()
                    .filter(transaction -> truth.get(transaction) == Truth.OPEN)
                    .forEach(transaction -> require(kept.contains(transaction), transaction + " is forgotten"));
        }

        private void require(boolean condition, String violation) {
            if (!condition) {
                violations.add(violation);
            }
        }

        /** Skips each loss at which the recovery stops, as an operator does. */
        private void recover(RecordHandler<?> handler) {
            RecoverySettings settings = RecoverySettings.create(CONFIG);
            world.<Object>spawn(Behaviors.ignore(), "replies", started -> replies = started);
            world.spawn(
                    RecoverySupervisor.create(
                            LogRecovery.<LogRecovery>factory(logs, settings.store()),
                            PendingAckFailurePolicy.standard(),
                            settings.supervisor(),
                            this,
                            world::nanos,
                            random),
                    "supervisor",
                    started -> supervisor = started);
            world.run(Duration.ofSeconds(1));
            supervisor.tell(new RecoverySupervisor.Recover<>(
                    log, new TransactionRecovery(log, handler, ApprovedGaps.NONE), false, replies.narrow()));
            world.run(Duration.ofHours(1));
            for (int skips = 0; outcome instanceof Outcome.Stopped && skips < 3; skips++) {
                outcome = null;
                supervisor.tell(new RecoverySupervisor.Skip(log, replies.narrow()));
                world.run(Duration.ofHours(1));
            }
            require(
                    outcome instanceof Outcome.Complete || outcome instanceof Outcome.Partial,
                    "the recovery has ended with " + outcome);
        }

        @Override
        public void ended(String id, Outcome ended, int attempts, Duration took) {
            outcome = ended;
        }
    }
}
