package io.ackrecovery.differential;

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
import io.ackrecovery.differential.Operation.ReturnToStock;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Seeker;
import io.ackrecovery.differential.Operation.Skip;
import io.ackrecovery.differential.Operation.Stats;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import io.ackrecovery.differential.Operation.Unload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;

/**
 * Turns a seed into a sequence. Each seed uses only some of the features (swarm testing): with all of them in each
 * sequence, one would usually undo the state that another needs to show a defect.
 */
final class Generator {

    private enum Feature {
        PARTITIONS(15),
        BATCHES(55),
        LARGE_BATCHES(15),
        NO_BATCH_SIZE(30),
        STUCK_MESSAGE(50),
        LISTS(45),
        CUMULATIVE(65),
        BOTH_KINDS(15),
        CONFLICTS(60),
        SLOW_AFTER_REFUSAL(60),
        COMMIT_AFTER_REFUSAL(25),
        ABORTS(60),
        ORDINARY_ACKS(60),
        SEEK(40),
        SKIP(25),
        EXPIRY(35),
        CLEAR_BACKLOG(10),
        DEAD_LETTERS(25),
        STATS(25),
        CHECKPOINTS(80),
        BURSTS(50),
        KILL(45),
        RETURN_TO_STOCK(20),
        SEEK_AT_LOAD(35),
        SEEK_THEN_KILL(20);

        private final int percentOfSeeds;

        Feature(int percentOfSeeds) {
            this.percentOfSeeds = percentOfSeeds;
        }
    }

    private static final int MAX_OPEN = 3;
    /** Each one costs the round a start of both brokers. */
    private static final int MAX_KILLS = 2;

    private final SplittableRandom random;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);
    private final Sequence sequence;
    private final Topic topic;
    private final Model model;
    private final List<Integer> open = new ArrayList<>();
    private final Set<Integer> refused = new HashSet<>();
    /** Refused, and left open until the end of the sequence. */
    private final List<Integer> abandoned = new ArrayList<>();

    private Messages attempted = Messages.NONE;
    private int transactions;
    private int kills;
    private boolean onStock;
    /** Pulsar throws a NullPointerException at a part of a batch that a transaction holds as a whole. */
    private Messages indivisible = Messages.NONE;

    private Generator(long seed) {
        random = new SplittableRandom(seed).split();
        Stream.of(Feature.values())
                .filter(feature -> random.nextInt(100) < feature.percentOfSeeds)
                .forEach(features::add);
        topic = Topic.of(has(Feature.PARTITIONS) ? 2 : 1, batchSizes());
        Settings settings = Settings.ofRound(seed / Sequence.PER_ROUND);
        SubType type = any(List.of(SubType.Exclusive, SubType.Failover, SubType.Shared, SubType.Key_Shared));
        sequence = new Sequence(seed, settings, topic, type, !has(Feature.NO_BATCH_SIZE), new TreeMap<>());
        features.remove(sequence.isShared() ? Feature.CUMULATIVE : Feature.DEAD_LETTERS);
        model = new Model(topic, settings);
    }

    static Sequence sequence(long seed) {
        return new Generator(seed).generate();
    }

    private Sequence generate() {
        if (has(Feature.SEEK_THEN_KILL)) {
            seekThenKill();
        }
        for (int loads = random.nextInt(1, 4); loads > 0; loads--) {
            work();
            interrupt();
        }
        open.addAll(abandoned);
        endOpen();
        add(new Receive());
        add(new Backlog());
        return sequence;
    }

    private void work() {
        if (has(Feature.EXPIRY)) {
            // While the application was away.
            add(new ExpireUpTo(entry().last()));
        }
        for (int steps = random.nextInt(3, 15); steps > 0; steps--) {
            add(next());
        }
        if (has(Feature.BURSTS)) {
            endOpen();
            for (int i = 0; i < MAX_OPEN; i++) {
                add(
                        has(Feature.CUMULATIVE)
                                ? new TxnAckUpTo(begin(), cumulativeTarget())
                                : new TxnAck(begin(), messages()));
            }
        }
    }

    private void interrupt() {
        if (has(Feature.CHECKPOINTS) && random.nextInt(3) > 0) {
            add(new Checkpoint());
        }
        if (has(Feature.SEEK) && random.nextBoolean()) {
            add(seek());
        }
        add(reload());
        if (random.nextInt(5) == 0) {
            add(reload());
        }
        if (has(Feature.SEEK_AT_LOAD) && random.nextInt(4) > 0) {
            add(new Seek(seekTarget(), Seeker.ADMIN_AT_LOAD));
        }
        if (has(Feature.BURSTS) && random.nextInt(4) > 0) {
            endOpen();
        }
        if (random.nextInt(4) > 0) {
            add(new Receive());
        }
    }

    /**
     * The seek goes into a list whose transaction was open at an unload. If its first entry has expired, a stock replay
     * drops the list, and so leaves the seek alone. This comes first: later, stock is often wrong about these entries
     * already, and then no reference.
     */
    private void seekThenKill() {
        List<Messages> entries = topic.entriesOf(topic.partitions().get(partition())).stream()
                .limit(3)
                .toList();
        if (entries.size() < 2) {
            return;
        }
        int transaction = ++transactions;
        add(new TxnAck(transaction, Messages.union(entries.stream())));
        if (random.nextInt(4) > 0) {
            add(new ExpireUpTo(entries.get(0).last()));
        }
        add(new Unload());
        add(new End(transaction, Ending.COMMIT));
        add(new Seek(entries.get(1).first(), seeker()));
        add(kill());
        add(new Receive());
    }

    private void endOpen() {
        while (!open.isEmpty()) {
            add(end());
        }
    }

    private void add(Operation operation) {
        boolean refuse = !model.conflicts(operation).isEmpty();
        if (operation instanceof TxnAck ack) {
            indivisible = indivisible.plus(ack.messages().minus(topic.parts(ack.messages())));
            attempted = attempted.plus(ack.messages());
            if (refuse) {
                onRefused(ack.transaction());
            }
        } else if (operation instanceof TxnAckUpTo ack && refuse) {
            onRefused(ack.transaction());
        }
        model.apply(operation, refuse ? Answer.REFUSED : Answer.DONE);
        sequence.steps().put(sequence.steps().size(), operation);
    }

    private void onRefused(Integer transaction) {
        refused.add(transaction);
        if (has(Feature.SLOW_AFTER_REFUSAL)) {
            open.remove(transaction);
            abandoned.add(transaction);
        }
    }

    private Operation next() {
        boolean cumulative = has(Feature.CUMULATIVE);
        List<Supplier<Operation>> choices = Stream.of(
                        weigh(10, !cumulative || has(Feature.BOTH_KINDS), () -> new TxnAck(transaction(), messages())),
                        weigh(9, cumulative, () -> new TxnAckUpTo(transaction(), cumulativeTarget())),
                        weigh(7, !open.isEmpty(), this::end),
                        weigh(4, has(Feature.ORDINARY_ACKS), () -> new Ack(messages())),
                        weigh(2, has(Feature.ORDINARY_ACKS) && cumulative, () -> new AckUpTo(cumulativeTarget())),
                        weigh(2, has(Feature.SEEK), this::seek),
                        weigh(2, has(Feature.SKIP), () -> new Skip(partition(), random.nextInt(1, 4))),
                        weigh(2, has(Feature.EXPIRY), () -> new ExpireUpTo(entry().last())),
                        weigh(1, has(Feature.CLEAR_BACKLOG), () -> new ClearBacklog(partition())),
                        weigh(2, has(Feature.DEAD_LETTERS), () -> new DeadLetter(entry())),
                        weigh(2, has(Feature.STATS), () -> new Stats(entry())),
                        weigh(2, has(Feature.CHECKPOINTS), Checkpoint::new),
                        weigh(1, true, Receive::new),
                        weigh(1, true, Backlog::new))
                .flatMap(List::stream)
                .toList();
        return any(choices).get();
    }

    private static List<Supplier<Operation>> weigh(int weight, boolean possible, Supplier<Operation> operation) {
        return Collections.nCopies(possible ? weight : 0, operation);
    }

    private Operation seek() {
        return new Seek(seekTarget(), seeker());
    }

    private Seeker seeker() {
        return any(List.of(Seeker.CONSUMER, Seeker.ADMIN));
    }

    private int seekTarget() {
        Messages done = model.possiblyAcknowledged();
        Messages target = done.isEmpty() || random.nextBoolean() ? entry() : topic.entryOf(done.last());
        return target.first();
    }

    private Operation reload() {
        if (has(Feature.KILL) && !onStock && kills < MAX_KILLS && random.nextInt(4) > 0) {
            return kill();
        }
        if (has(Feature.RETURN_TO_STOCK) && !onStock) {
            onStock = true;
            return new ReturnToStock();
        }
        return new Unload();
    }

    private Operation kill() {
        kills++;
        return new Kill(any(
                sequence.settings().cursorWritesDependOnTime()
                        ? List.of(Cursor.CURRENT, Cursor.LEDGER_LOST)
                        : List.of(Cursor.values())));
    }

    private int transaction() {
        // Of several transactions with cumulative acknowledgements, all but one are only refused.
        boolean another = random.nextInt(has(Feature.CUMULATIVE) ? 5 : 2) == 0;
        return open.isEmpty() || open.size() < MAX_OPEN && another ? begin() : any(open);
    }

    private int begin() {
        open.add(++transactions);
        return transactions;
    }

    private Operation end() {
        int transaction = open.remove(random.nextInt(open.size()));
        boolean abort = refused.contains(transaction) && !has(Feature.COMMIT_AFTER_REFUSAL)
                || has(Feature.ABORTS) && random.nextBoolean();
        return new End(
                transaction, abort ? any(List.of(Ending.ABORT, Ending.ADMIN_ABORT, Ending.TIMEOUT)) : Ending.COMMIT);
    }

    private Messages messages() {
        Messages candidates = candidates();
        Messages unstuck = candidates.minus(
                topic.entryOf(topic.partitionOf(candidates.first()).first()));
        Messages from = has(Feature.STUCK_MESSAGE) && !unstuck.isEmpty() ? unstuck : candidates;
        return Messages.union(Stream.generate(() -> someOf(earlyEntry(from).within(from)))
                .limit(has(Feature.LISTS) ? random.nextInt(1, 5) : 1));
    }

    private int cumulativeTarget() {
        Messages from = candidates();
        return someOf(earlyEntry(from).within(from)).last();
    }

    /** Messages of one partition; never none. */
    private Messages candidates() {
        Messages partition = topic.partitions().get(partition());
        Messages free = model.free().within(partition);
        if (free.isEmpty() || has(Feature.CONFLICTS) && random.nextInt(3) == 0) {
            return partition;
        }
        Messages redelivered = free.within(attempted);
        return redelivered.isEmpty() || random.nextInt(3) == 0 ? free : redelivered;
    }

    /** Applications acknowledge roughly in order. This also makes operations meet at the same entries. */
    private Messages earlyEntry(Messages from) {
        List<Messages> entries = topic.entriesOf(from);
        return any(entries.subList(0, Math.min(entries.size(), any(List.of(1, 3, 8)))));
    }

    private Messages someOf(Messages ofOneEntry) {
        if (indivisible.intersects(ofOneEntry)) {
            return topic.wholeEntries(ofOneEntry);
        }
        int message = any(ofOneEntry.stream().boxed().toList());
        return ofOneEntry.within(
                any(List.of(Messages.of(message), topic.upTo(message), topic.from(message), ofOneEntry)));
    }

    private int[] batchSizes() {
        int[] sizes = IntStream.generate(() -> has(Feature.BATCHES) ? any(List.of(1, 2, 3, 5, 10, 10)) : 1)
                .limit(random.nextInt(4, 25))
                .toArray();
        if (has(Feature.LARGE_BATCHES)) {
            // An ack set has words of 64 bits.
            sizes[random.nextInt(4)] = any(List.of(63, 64, 65, 128, 500));
            sizes[random.nextInt(4)] = any(List.of(129, 1_000, 8_000));
        }
        return sizes;
    }

    private Messages entry() {
        return earlyEntry(topic.partitions().get(partition()));
    }

    private int partition() {
        return random.nextInt(topic.partitions().size());
    }

    private boolean has(Feature feature) {
        return features.contains(feature);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
