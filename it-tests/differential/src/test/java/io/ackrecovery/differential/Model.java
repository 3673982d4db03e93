package io.ackrecovery.differential;

import static io.ackrecovery.differential.Deviation.Symptom.FORGOTTEN;
import static io.ackrecovery.differential.Deviation.Symptom.WITHHELD;

import io.ackrecovery.differential.Answer.Delivered;
import io.ackrecovery.differential.Answer.Entries;
import io.ackrecovery.differential.Answer.Failed;
import io.ackrecovery.differential.Answer.Pending;
import io.ackrecovery.differential.Answer.Refused;
import io.ackrecovery.differential.Answer.Skipped;
import io.ackrecovery.differential.Operation.Ack;
import io.ackrecovery.differential.Operation.AckUpTo;
import io.ackrecovery.differential.Operation.ClearBacklog;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.DeadLetter;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.ExpireUpTo;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Reload;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Stats;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What an application may expect of a subscription, given the answers that it has got. Knows nothing of logs, replays
 * or checkpoints.
 */
final class Model {

    private final Topic topic;
    private final Settings settings;
    /** The accepted acknowledgements of each open transaction. */
    private final Map<Integer, Messages> individual = new HashMap<>();

    private final Map<Integer, Messages> cumulative = new HashMap<>();
    /** Only a seek brings these back. */
    private Messages committed = Messages.NONE;
    /** Acknowledged without a transaction, skipped or expired. */
    private Messages ordinary = Messages.NONE;
    /** Acknowledged, but the broker may have forgotten it. */
    private Messages doubtful = Messages.NONE;
    /** Acknowledged in parts. Without batch indexes, such an entry stays in the backlog. */
    private Messages divided = Messages.NONE;
    /** A seek has moved the mark-delete position back over these. */
    private Messages rewound = Messages.NONE;
    /** Pulsar promises nothing about these any more. */
    private Messages unspecified = Messages.NONE;
    /** The partitions in which a transaction has acknowledged. */
    private Messages transactional = Messages.NONE;

    Model(Topic topic, Settings settings) {
        this.topic = topic;
        this.settings = settings;
    }

    /** The messages that must be delivered. */
    Messages free() {
        return topic.all().minus(possiblyAcknowledged()).minus(pending()).minus(pendingCumulatively());
    }

    Messages possiblyAcknowledged() {
        return committed.plus(ordinary).plus(doubtful).plus(unspecified);
    }

    Messages pending() {
        return Messages.union(individual.values().stream());
    }

    /** These may be delivered or not. */
    Messages pendingCumulatively() {
        return Messages.union(cumulative.values().stream());
    }

    /** The committed messages that a cursor can store. */
    Messages committedInCursor() {
        return committed.within(settings.batchIndexes() ? acknowledged() : deleted());
    }

    private Messages acknowledged() {
        return committed.plus(ordinary).minus(unspecified);
    }

    /** The entries that must have left the backlog. */
    private Messages deleted() {
        Messages known =
                settings.batchIndexes() ? acknowledged() : acknowledged().minus(divided);
        return known.minus(topic.parts(known));
    }

    /** The messages because of which the operation must be refused. */
    Messages conflicts(Operation operation) {
        if (operation instanceof TxnAck ack) {
            return ack.messages()
                    .within(committed.plus(pending()).plus(deleted()))
                    .minus(unspecified);
        }
        if (operation instanceof TxnAckUpTo ack) {
            Messages covered = topic.upTo(ack.message());
            return deleted().containsAll(covered) ? covered : rivals(ack).minus(possiblyAcknowledged());
        }
        return Messages.NONE;
    }

    /** A partition takes the cumulative acknowledgements of one transaction, in ascending order. */
    private Messages rivals(TxnAckUpTo ack) {
        return Messages.union(cumulative.entrySet().stream()
                        .filter(held -> held.getKey() != ack.transaction()
                                || held.getValue().intersects(Messages.of(ack.message())))
                        .map(Map.Entry::getValue))
                .within(topic.partitionOf(ack.message()));
    }

    /** Call this before {@link #apply}. */
    List<Deviation> check(Operation operation, Answer answer) {
        if (answer instanceof Failed) {
            return List.of(Deviation.UNANSWERED);
        } else if (answer instanceof Refused) {
            return checkRefusal(operation);
        } else if (answer instanceof Delivered delivered) {
            return checkDelivery(delivered.messages());
        } else if (answer instanceof Entries backlog) {
            return checkBacklog(backlog.count());
        } else if (operation instanceof Stats stats) {
            return checkStats(stats.entry(), answer);
        }
        return Deviation.oneOf(FORGOTTEN, conflicts(operation));
    }

    private List<Deviation> checkRefusal(Operation operation) {
        if (operation instanceof TxnAck ack) {
            return free().containsAll(ack.messages()) ? Deviation.oneOf(WITHHELD, ack.messages()) : List.of();
        }
        if (operation instanceof TxnAckUpTo ack) {
            boolean allowed = !rivals(ack).isEmpty() || possiblyAcknowledged().containsAll(topic.upTo(ack.message()));
            return allowed ? List.of() : Deviation.oneOf(WITHHELD, topic.partitionOf(ack.message()));
        }
        return List.of(Deviation.UNANSWERED);
    }

    private List<Deviation> checkDelivery(Messages delivered) {
        Messages forbidden = acknowledged().plus(pending()).minus(unspecified);
        return Stream.concat(
                        Deviation.eachOf(WITHHELD, free().minus(delivered)).stream(),
                        Deviation.eachOf(FORGOTTEN, delivered.within(forbidden)).stream())
                .toList();
    }

    private List<Deviation> checkBacklog(long entries) {
        Messages unacknowledged = topic.all().minus(possiblyAcknowledged());
        if (entries < topic.entriesOf(unacknowledged).size()) {
            return Deviation.oneOf(WITHHELD, unacknowledged);
        }
        boolean tooMany =
                entries > topic.entriesOf(topic.all().minus(deleted())).size();
        return tooMany ? List.of(new Deviation(FORGOTTEN, deleted(), false)) : List.of();
    }

    private List<Deviation> checkStats(Messages entry, Answer answer) {
        if (!(answer instanceof Pending state)) {
            return transactional.intersects(entry) ? List.of(Deviation.UNANSWERED) : List.of();
        }
        if (state.pending()) {
            return free().containsAll(entry) ? Deviation.oneOf(WITHHELD, entry) : List.of();
        }
        return Deviation.oneOf(FORGOTTEN, entry.within(pending()).minus(possiblyAcknowledged()));
    }

    /** Follows the answer even if it was wrong, as an application would. */
    void apply(Operation operation, Answer answer) {
        if (answer instanceof Refused) {
            return;
        }
        acknowledge(ordinaryAcks(operation, answer));
        if (operation instanceof TxnAck ack) {
            hold(individual, ack.transaction(), ack.messages());
        } else if (operation instanceof TxnAckUpTo ack) {
            hold(cumulative, ack.transaction(), topic.upTo(ack.message()));
        } else if (operation instanceof End end) {
            end(end.transaction(), end.ending());
        } else if (operation instanceof Seek seek) {
            bringBack(topic.from(seek.message()));
        } else if (operation instanceof Reload reload) {
            reload(reload);
        }
    }

    /** What the operation has acknowledged without a transaction. */
    Messages ordinaryAcks(Operation operation, Answer answer) {
        if (operation instanceof Ack ack) {
            return ack.messages();
        } else if (operation instanceof AckUpTo ack) {
            return topic.upTo(ack.message());
        } else if (operation instanceof ExpireUpTo expiry) {
            return topic.upTo(expiry.message());
        } else if (operation instanceof ClearBacklog clear) {
            return topic.partitions().get(clear.partition());
        } else if (operation instanceof Seek seek) {
            return topic.upTo(seek.message()).minus(Messages.of(seek.message()));
        } else if (operation instanceof DeadLetter letter && answer instanceof Delivered delivered) {
            return topic.wholeEntries(letter.entry().within(delivered.messages()));
        }
        return answer instanceof Skipped skipped ? skipped.messages() : Messages.NONE;
    }

    private void acknowledge(Messages messages) {
        ordinary = ordinary.plus(storable(messages));
        doubtful = doubtful.plus(messages.minus(storable(messages)));
    }

    private Messages storable(Messages messages) {
        return settings.batchIndexes() ? messages : messages.minus(topic.parts(messages));
    }

    private void hold(Map<Integer, Messages> kind, int transaction, Messages messages) {
        kind.merge(transaction, messages, Messages::plus);
        divided = divided.plus(topic.parts(messages));
        transactional = transactional.plus(topic.partitionOf(messages.first()));
    }

    private void end(int transaction, Ending ending) {
        Messages listed = Objects.requireNonNullElse(individual.remove(transaction), Messages.NONE);
        Messages covered = Objects.requireNonNullElse(cumulative.remove(transaction), Messages.NONE);
        if (ending == Ending.COMMIT) {
            committed = committed.plus(listed).plus(storable(covered));
            doubtful = doubtful.plus(covered.minus(storable(covered)));
        }
    }

    private void bringBack(Messages messages) {
        // A transaction need not keep a message that was also acknowledged in another way.
        Messages overtaken = pending().within(possiblyAcknowledged());
        for (Messages partition : topic.partitions()) {
            overtaken = overtaken.plus(Messages.union(
                    cumulative.values().stream().map(partition::within).filter(possiblyAcknowledged()::containsAll)));
        }
        unspecified = unspecified.plus(overtaken.within(messages));
        rewound = rewound.plus(topic.prefix(possiblyAcknowledged()).within(messages));
        committed = committed.minus(messages);
        ordinary = ordinary.minus(messages);
        doubtful = doubtful.minus(messages);
    }

    private void reload(Reload reload) {
        Cursor cursor = reload instanceof Kill kill ? kill.cursor() : Cursor.CURRENT;
        if (cursor != Cursor.CURRENT) {
            doubt(ordinary);
        } else if (settings.smallCursorLimits()) {
            doubt(ordinary.minus(topic.prefix(deleted())));
        }
        if (cursor == Cursor.LEDGER_LOST) {
            // The seek may be lost with the ledger.
            unspecified = unspecified.plus(rewound);
        }
    }

    private void doubt(Messages messages) {
        doubtful = doubtful.plus(messages);
        ordinary = ordinary.minus(messages);
    }
}
