package io.ackrecovery.simulation.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.checkpoint.CheckpointedSubscription;
import io.ackrecovery.store.checkpoint.Checkpoints;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One subscription whose broker makes checkpoints and crashes. After each crash, the log is replayed as a stock broker does, and compared with
 * a replay of all records that were ever written, without those of checkpoints: that is what a stock broker would have had.
 */
@SuppressWarnings("deprecation")
final class SimulatedCheckpoints implements CheckpointedSubscription {

    private final SplittableRandom random;
    /** Whether the broker stores only some acknowledgements. */
    private final boolean limited;

    /** Whether there are seeks instead of cumulative acknowledgements. A stock broker handles neither well, and both together worse. */
    private final boolean seeks;

    private final List<String> violations = new ArrayList<>();

    /** The threads of the broker. Each runs its tasks in order; any of them may be next. */
    private Queue<Runnable> owner;

    private Queue<Runnable> worker;
    private Queue<Runnable> timer;
    private Queue<Runnable> bookies;

    private record Entry(byte[] payload, boolean ofCheckpoint) {}

    private final List<Entry> log = new ArrayList<>();
    /** Entries that were sent to the bookies. A crash keeps a part of them. */
    private Queue<Entry> sent;

    private int trimmed;
    private int durablyTrimmed;

    private StockSubscription subscription;
    private Checkpoints checkpoints;
    private TopicPosition stored = new TopicPosition(1, -1);
    private Map<TopicPosition, BitSet> storedAcks = Map.of();
    private int transactions;
    private final Set<TxnId> ending = new HashSet<>();
    /** The highest position of each commit since the last seek. */
    private final List<TopicPosition> committed = new ArrayList<>();

    /** Those that seeks have undone since the broker last noticed one. */
    private final List<TopicPosition> unnoticed = new ArrayList<>();

    private boolean checkpointing;
    private boolean sought;
    private boolean moved;
    private boolean outdated;
    private int shortened;

    SimulatedCheckpoints(long seed) {
        random = new SplittableRandom(seed);
        limited = random.nextBoolean();
        seeks = random.nextBoolean();
        subscription = new StockSubscription();
        restart();
    }

    int shortened() {
        return shortened;
    }

    private void restart() {
        owner = new ArrayDeque<>();
        worker = new ArrayDeque<>();
        timer = new ArrayDeque<>();
        bookies = new ArrayDeque<>();
        sent = new ArrayDeque<>();
        ending.clear();
        committed.clear();
        unnoticed.clear();
        checkpointing = false;
        checkpoints = new Checkpoints(this, owner::add);
    }

    List<String> run() {
        int crashes = random.nextInt(1, 4);
        for (int crash = 0; crash < crashes && violations.isEmpty(); crash++) {
            int steps = random.nextInt(20, 400);
            for (int step = 0; step < steps; step++) {
                step();
            }
            if (!crash()) {
                break;
            }
        }
        return violations;
    }

    private void step() {
        List<Queue<Runnable>> busy = new ArrayList<>();
        for (Queue<Runnable> thread : List.of(owner, worker, bookies)) {
            if (!thread.isEmpty()) {
                busy.add(thread);
            }
        }
        if (!timer.isEmpty() && random.nextInt(40) == 0) {
            busy = List.of(timer);
        }
        if (busy.isEmpty() || random.nextInt(4) == 0) {
            act();
        } else {
            busy.get(random.nextInt(busy.size())).remove().run();
        }
    }

    private void act() {
        int choice = random.nextInt(100);
        if (choice < 45) {
            TxnId transaction =
                    new TxnId(0, random.nextInt(3) == 0 ? random.nextInt(transactions + 1) : transactions++);
            owner.add(() -> acknowledge(transaction));
        } else if (choice < 75) {
            List<TxnId> open = subscription.openTransactions();
            if (!open.isEmpty()) {
                TxnId transaction = open.get(random.nextInt(open.size()));
                boolean commit = random.nextInt(3) > 0;
                owner.add(() -> end(transaction, commit));
            }
        } else if (choice < 80 && !limited) {
            TopicPosition at = position();
            // Outside of a transaction, an acknowledgement can hide a seek that was not noticed yet.
            if (unnoticed.isEmpty()
                    && !subscription.isDeleted(at)
                    && subscription.messages().get(at + "#0").equals("deliverable")
                    && StockSubscription.batchSize(at) == 1) {
                subscription.acknowledge(new AckedPosition(at.ledgerId(), at.entryId()));
                // Otherwise a stock broker may accept after the crash what it refused before.
                storeCursor();
            }
        } else if (choice < 85 && !seeks) {
            owner.add(this::acknowledgeCumulatively);
        } else if (choice < 90) {
            storeCursor();
        } else if (choice < 91 && seeks) {
            seek(random.nextBoolean() ? new TopicPosition(1, -1) : position());
        } else if (!checkpointing) {
            checkpoint();
        }
    }

    /** The broker stores the new mark-delete position with the old acknowledgements. */
    private void seek(TopicPosition to) {
        sought = true;
        moved = true;
        unnoticed.addAll(committed);
        unnoticed.removeIf(position -> position.compareTo(to) <= 0);
        committed.clear();
        subscription.seek(to);
        stored = subscription.markDelete;
    }

    /** The broker's periodic check. */
    private void checkForSeek() {
        if (checkpoints.wasMovedBack()) {
            unnoticed.clear();
            if (!sought) {
                violations.add("a seek was noticed, but there was none");
            }
        } else if (!unnoticed.isEmpty() && owner.isEmpty()) {
            violations.add("a seek has undone a commit, but was not noticed");
        }
    }

    private void checkpoint() {
        checkpointing = true;
        checkpoints.prune();
        checkForSeek();
        if (moved) {
            moved = false;
            outdated = true;
            storeCursor();
        }
        checkpoints
                .start(Duration.ofMillis(50), Duration.ofMinutes(1), (delay, task) -> timer.add(task), worker::add)
                .thenAccept(result -> {
                    checkpointing = false;
                    shortened += result.shortened() ? 1 : 0;
                    outdated &= !result.shortened();
                });
    }

    private void storeCursor() {
        stored = subscription.markDelete;
        Map<TopicPosition, BitSet> acks = new TreeMap<>();
        subscription.acked.forEach((position, messages) -> acks.put(position, (BitSet) messages.clone()));
        storedAcks = acks;
    }

    private TopicPosition position() {
        return new TopicPosition(
                random.nextInt(1, StockSubscription.LEDGERS + 1), random.nextInt(StockSubscription.ENTRIES));
    }

    private AckedPosition ackedPosition() {
        TopicPosition at = position();
        int size = StockSubscription.batchSize(at);
        if (size == 1) {
            return new AckedPosition(at.ledgerId(), at.entryId(), 0, new long[0]);
        }
        return new AckedPosition(at.ledgerId(), at.entryId(), size, new long[] {7 & ~(1L << random.nextInt(size))});
    }

    /**
     * Always one position: a stock broker redelivers committed messages if it has stored some positions of a record but not all, with and
     * without checkpoints.
     */
    private void acknowledge(TxnId transaction) {
        if (!ending.contains(transaction)) {
            IndividualAck ack = new IndividualAck(transaction, List.of(ackedPosition()));
            checkpoints.acknowledge(ack.positions(), () -> write(ack)).thenRun(() -> subscription.acknowledge(ack));
        }
    }

    private void acknowledgeCumulatively() {
        if (!subscription.open.isEmpty()) {
            return;
        }
        TopicPosition to = position();
        int size = StockSubscription.batchSize(to);
        int messages = random.nextInt(1, size + 1);
        long[] left = messages == size ? new long[0] : new long[] {7 & -1L << messages};
        AckedPosition position = new AckedPosition(to.ledgerId(), to.entryId(), AckedPosition.NO_BATCH_SIZE, left);
        CumulativeAck ack = new CumulativeAck(new TxnId(0, transactions++), position);
        checkpoints.acknowledgeCumulatively(position, () -> write(ack)).thenRun(() -> subscription.acknowledge(ack));
    }

    private void end(TxnId transaction, boolean commit) {
        if (subscription.cumulativeBy != null) {
            endCumulative(commit);
        } else if (ending.add(transaction)) {
            end(commit ? new Commit(transaction, AckType.INDIVIDUAL) : new Abort(transaction, AckType.INDIVIDUAL));
        }
    }

    private void endCumulative(boolean commit) {
        TxnId holder = subscription.cumulativeBy;
        if (ending.add(holder)) {
            end(commit ? new Commit(holder, AckType.CUMULATIVE) : new Abort(holder, AckType.CUMULATIVE));
        }
    }

    private void end(PendingAckRecord record) {
        if (record instanceof Abort) {
            checkpoints.abort(() -> write(record)).thenRun(() -> subscription.apply(record));
            return;
        }
        Optional<AckedPosition> highest = subscription.highestOf(record.txnId());
        boolean isRepeated =
                highest.filter(last -> subscription.isDeleted(last.position())).isPresent();
        checkpoints.commit(highest, () -> write(record)).thenRun(() -> {
            subscription.apply(record);
            if (isRepeated) {
                // A commit of a message that was acknowledged already can hide a seek during its append.
                unnoticed.clear();
            }
            highest.ifPresent(last -> committed.add(last.position()));
            // The client has its answer now, and can be faster than this thread.
            if (seeks && random.nextInt(100) == 0) {
                seek(position());
            }
        });
    }

    private CompletionStage<Void> write(PendingAckRecord record) {
        return write(new Entry(PendingAckRecordFormat.encode(record), false));
    }

    private CompletionStage<Void> write(Entry entry) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        Queue<Entry> sending = sent;
        sending.add(entry);
        bookies.add(() -> {
            log.add(sending.remove());
            written.complete(null);
        });
        return written;
    }

    /** Returns whether the run can continue: the new broker has the same state as the old one. */
    private boolean crash() {
        if (moved || outdated) {
            // Until the next checkpoint, the log describes the subscription before the seek, as in a stock broker.
            return false;
        }
        for (int i = random.nextInt(sent.size() + 1); i > 0; i--) {
            Entry last = sent.remove();
            log.add(last);
            if (!last.ofCheckpoint()) {
                decode(last.payload()).forEach(subscription::apply);
            }
        }
        Map<TopicPosition, BitSet> known = partOf(storedAcks);
        StockSubscription expected = replay(
                known, log.stream().filter(entry -> !entry.ofCheckpoint()).toList(), false);
        StockSubscription before = subscription;
        int from = random.nextBoolean() ? trimmed : durablyTrimmed;
        restart();
        subscription = replay(known, log.subList(from, log.size()), true);
        checkpoints.replayed();
        trimmed = from;
        durablyTrimmed = from;
        compare(before, expected);
        if (violations.isEmpty()
                && subscription.messages().equals(before.messages())
                && subscription.messages().equals(expected.messages())) {
            return true;
        }
        for (TxnId transaction : before.openTransactions()) {
            PendingAckRecord end = random.nextBoolean()
                    ? new Commit(transaction, AckType.INDIVIDUAL)
                    : new Abort(transaction, AckType.INDIVIDUAL);
            List.of(before, expected, subscription).forEach(each -> each.apply(end));
        }
        compare(before, expected);
        return false;
    }

    /** A broker stores acknowledgements only up to a limit, lowest positions first. */
    private Map<TopicPosition, BitSet> partOf(Map<TopicPosition, BitSet> acks) {
        Map<TopicPosition, BitSet> part = new TreeMap<>();
        int limit = limited ? random.nextInt(acks.size() + 1) : Integer.MAX_VALUE;
        acks.forEach((position, messages) -> {
            if (part.size() < limit && position.compareTo(stored) > 0) {
                part.put(position, messages);
            }
        });
        return part;
    }

    private StockSubscription replay(Map<TopicPosition, BitSet> acks, List<Entry> entries, boolean own) {
        StockSubscription loaded = StockSubscription.load(stored, acks);
        if (own) {
            subscription = loaded;
        }
        for (Entry entry : entries) {
            for (PendingAckRecord record : decode(entry.payload())) {
                if (own && record instanceof IndividualAck ack) {
                    ack.positions().forEach(checkpoints::logged);
                } else if (own && record instanceof CumulativeAck ack) {
                    checkpoints.loggedCumulative(ack.position());
                }
                loaded.apply(record);
            }
        }
        return loaded;
    }

    private static List<PendingAckRecord> decode(byte[] payload) {
        try {
            return PendingAckRecordFormat.decode(payload);
        } catch (MalformedRecord impossible) {
            throw new AssertionError(impossible);
        }
    }

    /**
     * Each message must be in the state that it had before the crash, or in which a stock broker would have loaded it. After a seek, stock brokers
     * load a wrong state.
     */
    private void compare(StockSubscription before, StockSubscription stock) {
        Map<String, String> old = before.messages();
        Map<String, String> expected = stock.messages();
        subscription.messages().forEach((message, state) -> {
            boolean asBefore = state.equals(old.get(message));
            if (!asBefore && (sought || !state.equals(expected.get(message)))) {
                violations.add(message + " is " + state + ", was " + old.get(message) + ", without checkpoints "
                        + expected.get(message));
            }
        });
    }

    @Override
    public Map<TxnId, List<AckedPosition>> open() {
        Map<TxnId, List<AckedPosition>> open = new LinkedHashMap<>();
        subscription.open.forEach((transaction, held) -> open.put(transaction, List.copyOf(held.values())));
        return open;
    }

    @Override
    public boolean hasCumulativeAck() {
        return subscription.cumulativeBy != null;
    }

    @Override
    public boolean isAcknowledged(TopicPosition position) {
        return subscription.isDeleted(position);
    }

    @Override
    public long[] ackSet(TopicPosition position) {
        BitSet acked = subscription.acked.get(position);
        if (acked == null) {
            return null;
        }
        BitSet left = new BitSet();
        left.set(0, StockSubscription.batchSize(position));
        left.andNot(acked);
        return left.toLongArray();
    }

    @Override
    public TopicPosition highestAcknowledged() {
        return subscription.acked.descendingKeySet().stream()
                .filter(subscription::isDeleted)
                .findFirst()
                .orElse(subscription.markDelete);
    }

    @Override
    public TopicPosition stored() {
        return stored;
    }

    @Override
    public boolean isStored() {
        return stored.equals(subscription.markDelete);
    }

    @Override
    public LogPosition last() {
        return new LogPosition(1, log.size() - 1L);
    }

    @Override
    public CompletionStage<?> append(byte[] entry) {
        return write(new Entry(entry, true));
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        trimmed = (int) upTo.entryId() + 1;
        bookies.add(() -> {
            durablyTrimmed = trimmed;
            done.complete(null);
        });
        return done;
    }
}
