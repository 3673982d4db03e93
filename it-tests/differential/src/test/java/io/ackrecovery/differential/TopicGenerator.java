package io.ackrecovery.differential;

import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicOperation.Begin;
import io.ackrecovery.differential.TopicOperation.Decide;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Fault;
import io.ackrecovery.differential.TopicOperation.Kill;
import io.ackrecovery.differential.TopicOperation.ListTransactions;
import io.ackrecovery.differential.TopicOperation.Log;
import io.ackrecovery.differential.TopicOperation.LoseRetainedLedger;
import io.ackrecovery.differential.TopicOperation.Message;
import io.ackrecovery.differential.TopicOperation.Outage;
import io.ackrecovery.differential.TopicOperation.Part;
import io.ackrecovery.differential.TopicOperation.Receive;
import io.ackrecovery.differential.TopicOperation.Resend;
import io.ackrecovery.differential.TopicOperation.Send;
import io.ackrecovery.differential.TopicOperation.Snapshot;
import io.ackrecovery.differential.TopicOperation.Trim;
import io.ackrecovery.differential.TopicOperation.Unload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Makes the sequence of a seed. Each seed uses only some features, so that these meet more often. */
final class TopicGenerator {

    private static final int MAX_OPEN = 3;

    private final SplittableRandom random;
    private final boolean deduplication;
    private final boolean transactional;
    private final boolean lateMessages;
    private final boolean retention;
    private final boolean loss;
    private final List<TopicOperation> operations = new ArrayList<>();
    private final List<Runnable> choices = new ArrayList<>();
    private final List<Integer> open = new ArrayList<>();
    private final List<Integer> aborted = new ArrayList<>();
    private int transactions;
    private int messages;

    private TopicGenerator(long seed) {
        random = new SplittableRandom(seed);
        deduplication = oneIn(3);
        transactional = !oneIn(8);
        lateMessages = transactional && oneIn(3);
        // Pulsar forgets an abort with the ledger of its marker, at a time that no step determines.
        retention = !lateMessages && oneIn(2);
        loss = !lateMessages && !retention && !oneIn(3);
    }

    static TopicSequence sequence(long seed) {
        TopicGenerator generator = new TopicGenerator(seed);
        return TopicSequence.of(
                seed, Topics.ofRound(seed / Sequence.PER_ROUND), generator.deduplication, generator.generate());
    }

    private List<TopicOperation> generate() {
        chooseFeatures();
        if (lateMessages && oneIn(2)) {
            beginWithALateMessage();
        }
        send();
        int length = random.nextInt(10, 26);
        while (operations.size() < length) {
            pick(choices).run();
        }
        // Only one, because each costs the round a broker.
        if (oneIn(3)) {
            operations.add(random.nextInt(1, length), new Kill());
        }
        while (!open.isEmpty()) {
            end();
        }
        operations.add(new Receive(loss));
        if (!oneIn(4)) {
            operations.add(loss ? new LoseRetainedLedger() : new Snapshot());
        }
        // The last load has the longest history to get wrong.
        if (oneIn(3)) {
            operations.add(new Unload(Log.TOPIC));
        } else {
            outage(Log.TOPIC);
        }
        operations.addAll(List.of(new Receive(false), new ListTransactions()));
        return operations;
    }

    /** Random steps rarely show this: only an abort before the first transactional message leaves no marker. */
    private void beginWithALateMessage() {
        int late = transactions++;
        aborted.add(late);
        operations.add(new End(late, Ending.TIMEOUT));
        if (oneIn(4)) {
            operations.add(new Unload(Log.TOPIC));
        }
        operations.add(new Send(List.of(new Message(messages++, late), new Message(messages++, Message.ORDINARY))));
        operations.add(new Receive(false));
    }

    private void chooseFeatures() {
        offer(true, 6, this::send);
        offer(transactional, 6, this::end);
        offer(true, 2, () -> operations.add(new Receive(retention || loss)));
        offer(deduplication, 2, () -> operations.add(new Resend()));
        offer(transactional && !oneIn(4), 3, () -> operations.add(new Snapshot()));
        offer(oneIn(2), 1, () -> operations.add(new Unload(Log.TOPIC)));
        offer(!oneIn(4), 2, () -> outage(Log.TOPIC));
        offer(retention, 1, () -> operations.add(new Trim()));
        offer(loss, 1, () -> operations.add(new LoseRetainedLedger()));
        boolean coordinator = transactional && oneIn(2);
        offer(coordinator, 2, this::begin);
        offer(coordinator, 1, () -> operations.addAll(List.of(new Unload(Log.COORDINATOR), new ListTransactions())));
        offer(coordinator, 1, () -> outage(Log.COORDINATOR));
    }

    private void offer(boolean selected, int weight, Runnable step) {
        choices.addAll(Collections.nCopies(selected ? weight : 0, step));
    }

    private void begin() {
        if (open.size() < MAX_OPEN) {
            operations.add(new Begin(Stream.generate(this::newTransaction)
                    .limit(random.nextInt(2, 5))
                    .toList()));
        }
    }

    private int newTransaction() {
        open.add(transactions);
        return transactions++;
    }

    private void send() {
        operations.add(new Send(Stream.generate(() -> new Message(messages++, transactionOfMessage()))
                .limit(random.nextInt(1, 7))
                .toList()));
    }

    private int transactionOfMessage() {
        if (!transactional || oneIn(2)) {
            return Message.ORDINARY;
        }
        if (lateMessages && !aborted.isEmpty() && oneIn(2)) {
            return pick(aborted);
        }
        return open.isEmpty() || open.size() < MAX_OPEN && oneIn(3) ? newTransaction() : pick(open);
    }

    private void end() {
        if (open.isEmpty()) {
            newTransaction();
        }
        int transaction = open.remove(random.nextInt(open.size()));
        Ending ending = oneIn(3) ? Ending.COMMIT : pick(List.of(Ending.values()));
        operations.add(oneIn(12) ? new Decide(transaction, ending == Ending.COMMIT) : new End(transaction, ending));
        if (ending != Ending.COMMIT) {
            aborted.add(transaction);
        }
    }

    private void outage(Log log) {
        List<Part> parts = new ArrayList<>(
                List.of(Part.LEDGER, Part.LEDGER, Part.LEDGER, Part.LEDGER_METADATA, Part.LOG_METADATA));
        List<Fault> faults = new ArrayList<>();
        if (log == Log.TOPIC) {
            parts.add(Part.SEGMENTS);
            if (!oneIn(4)) {
                faults.add(fault(Part.SNAPSHOTS));
            }
        }
        int count = oneIn(5) ? 1 : random.nextInt(2, 4);
        while (faults.size() < count) {
            faults.add(fault(pick(parts)));
        }
        operations.add(new Outage(log, List.copyOf(faults)));
        if (retention && log == Log.TOPIC && oneIn(3)) {
            operations.add(new Trim());
        }
    }

    /** Shorter than one of the plug-in's timeouts, longer, or longer than the three after which it abandons a call. */
    private Fault fault(Part part) {
        int timeout = Topics.TIMEOUT_MILLIS;
        int millis = pick(List.of(0, timeout, 4 * timeout)) + random.nextInt(timeout / 4, timeout);
        int failAfter = oneIn(2) ? timeout / 10 : pick(List.of(timeout * 3 / 2, millis));
        return new Fault(part, random.nextInt(60), millis, failAfter);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
