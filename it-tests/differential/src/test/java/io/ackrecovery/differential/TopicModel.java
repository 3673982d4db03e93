package io.ackrecovery.differential;

import io.ackrecovery.differential.Deviation.Symptom;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicAnswer.Delivered;
import io.ackrecovery.differential.TopicAnswer.Failed;
import io.ackrecovery.differential.TopicAnswer.Sent;
import io.ackrecovery.differential.TopicAnswer.Unfinished;
import io.ackrecovery.differential.TopicOperation.Begin;
import io.ackrecovery.differential.TopicOperation.Decide;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Kill;
import io.ackrecovery.differential.TopicOperation.Log;
import io.ackrecovery.differential.TopicOperation.LoseRetainedLedger;
import io.ackrecovery.differential.TopicOperation.Message;
import io.ackrecovery.differential.TopicOperation.Outage;
import io.ackrecovery.differential.TopicOperation.Receive;
import io.ackrecovery.differential.TopicOperation.Send;
import io.ackrecovery.differential.TopicOperation.Unload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What an application may expect of a topic and a coordinator. No unload, kill or outage changes that. */
final class TopicModel {

    private final boolean deduplication;

    /** The confirmed messages, in ascending order. */
    private final List<Message> stored = new ArrayList<>();

    private final Set<Integer> open = new HashSet<>();
    private final Set<Integer> aborted = new HashSet<>();
    private final Set<Integer> abortedWithoutMarker = new HashSet<>();

    /** Of these, the ones that were followed by a load before their first message. Only memory had their abort. */
    private final Set<Integer> forgottenAborts = new HashSet<>();

    /** Whether the last outage of the topic may last, and cause further loads. */
    private boolean isDisturbed;

    private boolean hadTransactionalMessage;
    private Messages repeated = Messages.NONE;
    private Messages acknowledged = Messages.NONE;

    TopicModel(boolean deduplication) {
        this.deduplication = deduplication;
    }

    /** Advances by one step, and returns what is wrong with its answer. */
    List<Deviation> apply(TopicOperation operation, TopicAnswer answer) {
        followLoads(operation);
        if (answer instanceof Failed) {
            return List.of(Deviation.UNANSWERED);
        } else if (answer instanceof Sent sent) {
            return sent(operation instanceof Send send ? send.messages() : List.of(), sent);
        } else if (answer instanceof Delivered delivered) {
            return delivered(delivered.messages(), ((Receive) operation).acknowledge());
        } else if (answer instanceof Unfinished listed) {
            Messages expected = numbers(open.stream());
            return deviations(Map.of(
                    Symptom.REOPENED,
                    listed.transactions().minus(expected),
                    Symptom.DROPPED,
                    expected.minus(listed.transactions())));
        } else if (operation instanceof Begin begin) {
            open.addAll(begin.transactions());
        } else if (operation instanceof End end) {
            end(end.transaction(), end.ending() == Ending.COMMIT);
        } else if (operation instanceof Decide decide) {
            end(decide.transaction(), decide.commit());
        }
        return List.of();
    }

    /** The defects that account for each message of a deviation in the last step. */
    Set<TopicDefect> explain(Deviation deviation) {
        return isBlockedBy(abortedWithoutMarker, deviation) ? Set.of(TopicDefect.LATE_MESSAGE_BLOCKS_TOPIC) : Set.of();
    }

    /** Whether late messages of which the guard cannot know account for a deviation in the last step. */
    boolean escapesGuard(Deviation deviation) {
        return isBlockedBy(forgottenAborts, deviation);
    }

    private boolean isBlockedBy(Set<Integer> transactions, Deviation deviation) {
        Messages blocked = numbers(stored.stream()
                .dropWhile(message -> !transactions.contains(message.transaction()))
                .map(Message::number));
        return deviation.symptom() == Symptom.WITHHELD && deviation.followsFrom(blocked);
    }

    private void followLoads(TopicOperation operation) {
        isDisturbed |= operation instanceof Outage outage && outage.log() == Log.TOPIC;
        boolean unloads = operation instanceof Kill
                || operation instanceof LoseRetainedLedger
                || operation.equals(new Unload(Log.TOPIC));
        if (isDisturbed || unloads) {
            abortedWithoutMarker.stream()
                    .filter(late -> stored.stream().noneMatch(message -> message.transaction() == late))
                    .forEach(forgottenAborts::add);
        }
        isDisturbed &= !(unloads || operation instanceof Receive);
    }

    private void end(int transaction, boolean commit) {
        open.remove(transaction);
        if (!commit) {
            aborted.add(transaction);
            if (!hadTransactionalMessage) {
                abortedWithoutMarker.add(transaction);
            }
        }
    }

    private List<Deviation> sent(List<Message> messages, Sent sent) {
        Messages late = Messages.NONE;
        for (Message message : messages) {
            Messages number = Messages.of(message.number());
            hadTransactionalMessage |= message.isTransactional();
            if (aborted.contains(message.transaction())) {
                late = late.plus(number);
            } else if (message.isTransactional()) {
                open.add(message.transaction());
            }
            if (!sent.refused().intersects(number)) {
                stored.add(message);
            }
        }
        if (!deduplication) {
            repeated = repeated.plus(sent.repeated());
        }
        return deviations(
                Map.of(Symptom.REFUSED, sent.refused().minus(late), Symptom.REORDERED, overtaken(sent.answered())));
    }

    private List<Deviation> delivered(List<Integer> messages, boolean acknowledge) {
        Messages visible = numbers(stored.stream()
                .takeWhile(message -> !open.contains(message.transaction()))
                .filter(message -> !aborted.contains(message.transaction()))
                .map(Message::number));
        Messages received = numbers(messages.stream());
        Messages twice = numbers(messages.stream().filter(message -> Collections.frequency(messages, message) > 1));
        List<Integer> fresh = messages.stream()
                .distinct()
                .filter(message -> !acknowledged.intersects(Messages.of(message)))
                .toList();
        List<Deviation> found = deviations(Map.of(
                Symptom.WITHHELD,
                visible.minus(acknowledged).minus(received),
                Symptom.EXPOSED,
                received.minus(visible),
                Symptom.DUPLICATED,
                twice.minus(repeated),
                Symptom.REORDERED,
                overtaken(fresh)));
        if (acknowledge) {
            acknowledged = acknowledged.plus(received);
        }
        return found;
    }

    private static Messages overtaken(List<Integer> order) {
        return numbers(IntStream.range(1, order.size())
                .filter(i -> order.get(i) <= Collections.max(order.subList(0, i)))
                .mapToObj(order::get));
    }

    private static Messages numbers(Stream<Integer> numbers) {
        return Messages.union(numbers.map(Messages::of));
    }

    private static List<Deviation> deviations(Map<Symptom, Messages> bySymptom) {
        return bySymptom.keySet().stream()
                .sorted()
                .flatMap(symptom -> Deviation.eachOf(symptom, bySymptom.get(symptom)).stream())
                .toList();
    }
}
