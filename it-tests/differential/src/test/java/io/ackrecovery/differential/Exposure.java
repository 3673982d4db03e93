package io.ackrecovery.differential;

import static io.ackrecovery.differential.Deviation.Symptom.WITHHELD;

import io.ackrecovery.differential.Answer.Failed;
import io.ackrecovery.differential.Answer.Refused;
import io.ackrecovery.differential.Deviation.Symptom;
import io.ackrecovery.differential.Operation.Ack;
import io.ackrecovery.differential.Operation.AckUpTo;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Reload;
import io.ackrecovery.differential.Operation.Seek;
import io.ackrecovery.differential.Operation.Seeker;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.differential.Operation.TxnAckUpTo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows a sequence and notes for each {@link Defect} the messages that have met its conditions, except where one of
 * the given {@link Corrections} applies.
 */
final class Exposure {

    /** An accepted acknowledgement in a transaction. */
    private record Request(int transaction, Messages messages, boolean cumulative) {}

    private final Sequence sequence;
    private final Topic topic;
    private final Model model;
    private final SeekRepair seekRepair;
    private final Map<Defect, Messages> exposed = new EnumMap<>(Defect.class);
    private final Map<Defect, Messages> atNextLoad = new EnumMap<>(Defect.class);
    private final List<Request> open = new ArrayList<>();
    private final List<Request> committed = new ArrayList<>();
    private final List<Messages> refused = new ArrayList<>();
    /** The transactions with a cumulative acknowledgement that no replay has restored. */
    private final Set<Integer> holdersSinceLoad = new HashSet<>();
    /** Whether the cursor may have lost the reason for a refusal. */
    private boolean movedBack;

    /** Those of the current broker. */
    private Corrections corrections;

    /** Whether a load may have found less in the cursor than was acknowledged of whole entries. */
    private boolean hasLostAcks;

    /** Null before the first. */
    private Reload lastReload;

    private boolean hasReturnedToStock;
    private int commitsBeforeReturn;
    private Messages refusedBeforeReturn = Messages.NONE;
    private Messages refusedAfterReturn = Messages.NONE;
    private Messages refusedByCursor = Messages.NONE;
    private Messages heldAfterRefusal = Messages.NONE;
    private Messages contested = Messages.NONE;
    private Messages ordinary = Messages.NONE;
    private Messages partsInHandle = Messages.NONE;
    private Messages clearedBySeek = Messages.NONE;

    /** The refused cumulative acknowledgements that are in the log. */
    private Messages refusedCumulatively = Messages.NONE;

    Exposure(Sequence sequence, Model model, Corrections corrections) {
        this.sequence = sequence;
        this.topic = sequence.topic();
        this.model = model;
        this.corrections = corrections;
        seekRepair = new SeekRepair(topic, model);
    }

    /** The defects that together account for the whole deviation, or none. */
    Set<Defect> explain(Operation operation, Answer answer, Deviation deviation) {
        if (operation instanceof End end && answer instanceof Failed failed && failed.isBehindCursor()) {
            boolean isRestored = corrections.replay() && !holdersSinceLoad.contains(end.transaction());
            return corrections.guards() || isRestored ? Set.of() : Set.of(Defect.COMMIT_BEHIND_CURSOR_FAILS);
        }
        Set<Defect> causes = EnumSet.noneOf(Defect.class);
        Messages explained = Messages.NONE;
        for (Defect defect : exposed.keySet()) {
            if (defect.causes(deviation.symptom())
                    && to(defect).intersects(deviation.messages().minus(explained))) {
                causes.add(defect);
                explained = explained.plus(to(defect));
                if (deviation.followsFrom(explained)) {
                    return causes;
                }
            }
        }
        return Set.of();
    }

    /**
     * The messages for which a stock broker can be right by accident: a defect outside the log gives them the symptom,
     * and a defect of its replay has the opposite effect. Or its replay accepts one refused
     * acknowledgement, which keeps out another.
     */
    Messages cancelling(Symptom symptom) {
        return toAny(defect -> !defect.involvesLog() && defect.causes(symptom))
                .within(toAny(defect -> defect.involvesLog() && !defect.causes(symptom)))
                .plus(contested)
                .plus(
                        symptom == WITHHELD
                                ? repeatedAfterReturn()
                                        .plus(abortedAfterReturn())
                                        .plus(lostBeforeSeek())
                                : Messages.NONE)
                .plus(symptom == Symptom.FORGOTTEN ? widenedAfterReturn().plus(droppedUnderRefusal()) : Messages.NONE);
    }

    /** Stock's replay leaves a seek alone, only because it loses the cumulative commit that would undo it. */
    private Messages lostBeforeSeek() {
        return to(Defect.REPLAY_ABORTS_OTHER_TRANSACTION).plus(heldAfterRefusal).within(to(Defect.REPLAY_UNDOES_SEEK));
    }

    /**
     * Both brokers are stock now, and their replays undo a seek. The reference drops such a record, only because its
     * log still has an earlier commit of some of the same messages.
     */
    private Messages repeatedAfterReturn() {
        Messages earlier = messagesOf(committed.stream().limit(commitsBeforeReturn));
        return messagesOf(committed.stream()
                        .skip(commitsBeforeReturn)
                        .filter(request -> request.messages().intersects(earlier)))
                .within(to(Defect.REPLAY_UNDOES_SEEK));
    }

    /**
     * Both brokers are stock now, and their replays drop an open cumulative acknowledgement behind a widened commit.
     * The reference still refuses others, only because it accepts a refused one that the plug-in has not logged.
     */
    private Messages widenedAfterReturn() {
        return hasReturnedToStock
                ? widenedCommits().within(model.pendingCumulatively()).within(refusedBeforeReturn)
                : Messages.NONE;
    }

    /** Both brokers are stock now. The reference logs an abort, only because its replay has undone a seek. */
    private Messages abortedAfterReturn() {
        return to(Defect.REPLAY_UNDOES_SEEK).isEmpty() ? Messages.NONE : to(Defect.REPLAY_MISSES_ABORT);
    }

    /** Both replays drop these commits. Stock hides that if it accepts a refused cumulative acknowledgement of them. */
    private Messages droppedUnderRefusal() {
        return messagesOf(committed.stream().filter(request -> !request.cumulative()))
                .within(to(Defect.REPLAY_DROPS_RECORD))
                .within(refusedCumulatively);
    }

    /** What a replay of stock acknowledges beyond the cumulative commits. */
    private Messages widenedCommits() {
        Messages covered = messagesOf(committed.stream().filter(Request::cumulative));
        return topic.wholeEntries(covered).minus(covered);
    }

    /** Call this before the model applies the operation. */
    void apply(Operation operation, Answer answer) {
        seekRepair.apply(operation, answer);
        Messages acknowledged = model.ordinaryAcks(operation, answer);
        ordinary = ordinary.plus(acknowledged);
        afterLoad(Defect.LOAD_FORGETS_BATCH_INDEXES, topic.parts(acknowledged));
        if (operation instanceof Ack && sequence.isShared()) {
            partsInHandle = partsInHandle.plus(topic.parts(acknowledged));
        } else if (operation instanceof AckUpTo) {
            onMarkDelete(acknowledged);
        } else if (operation instanceof TxnAck ack) {
            onIndividualAck(ack, answer);
        } else if (operation instanceof TxnAckUpTo ack) {
            onCumulativeAck(ack, answer);
        } else if (operation instanceof End end) {
            onEnd(end);
        } else if (operation instanceof Seek seek) {
            if (seek.by() == Seeker.ADMIN_AT_LOAD && lastReload != null) {
                onSeekAtLoad(topic.from(seek.message()));
            } else {
                onSeek(topic.from(seek.message()), Messages.NONE);
            }
        } else if (operation instanceof Reload reload) {
            onReload(reload);
        }
    }

    private void onIndividualAck(TxnAck ack, Answer answer) {
        if (answer instanceof Refused) {
            refused.add(ack.messages());
            afterLoad(Defect.REPLAY_ACCEPTS_REFUSED_ACK, ack.messages());
            return;
        }
        open.add(new Request(ack.transaction(), ack.messages(), false));
        Messages conflicts = model.conflicts(ack);
        for (Messages entry : topic.entriesOf(conflicts)) {
            boolean wholeOverPart = ack.messages().containsAll(entry) && !conflicts.containsAll(entry);
            boolean noSize = !ack.messages().containsAll(entry) && !sequence.sendsBatchSize();
            Messages rest = entry.within(
                            model.free().plus(model.pendingCumulatively().minus(conflicts)))
                    .minus(toAny(defect -> defect.causes(WITHHELD)));
            int words = rest.isEmpty() ? 0 : (rest.last() - entry.first()) / Long.SIZE + 1;
            boolean omitted = conflicts.within(entry).first() >= entry.first() + words * Long.SIZE;
            if (entry.size() > 1 && (wholeOverPart || noSize || omitted)) {
                now(Defect.BATCH_CONFLICT_MISSED, conflicts.within(entry));
            }
        }
    }

    private void onCumulativeAck(TxnAckUpTo ack, Answer answer) {
        Messages covered = topic.upTo(ack.message());
        if (answer instanceof Refused) {
            if (corrections.guards()) {
                return;
            }
            refusedCumulatively = refusedCumulatively.plus(covered);
            if (sequence.settings().replayOnly() && model.possiblyAcknowledged().containsAll(covered)) {
                refusedByCursor = refusedByCursor.plus(covered);
            }
            if (hasReturnedToStock) {
                refusedAfterReturn = refusedAfterReturn.plus(topic.wholeEntries(covered));
            } else {
                refusedBeforeReturn = refusedBeforeReturn.plus(covered);
            }
        } else {
            open.add(new Request(ack.transaction(), covered, true));
            holdersSinceLoad.add(ack.transaction());
            if (covered.intersects(refusedCumulatively)) {
                heldAfterRefusal = heldAfterRefusal.plus(covered);
            }
            afterLoad(
                    Defect.REPLAY_WIDENS_CUMULATIVE_ACK,
                    topic.wholeEntries(covered).minus(covered));
        }
    }

    private void onEnd(End end) {
        Messages heldCumulatively =
                model.pendingCumulatively().plus(refusedCumulatively.within(to(Defect.REPLAY_ACCEPTS_REFUSED_ACK)));
        List<Request> ended = open.stream()
                .filter(request -> request.transaction() == end.transaction())
                .toList();
        open.removeAll(ended);
        for (Request request : ended) {
            if (!request.cumulative()
                    && heldCumulatively.intersects(
                            topic.partitionOf(request.messages().first()))) {
                now(Defect.CUMULATIVE_ACK_HIDES_END, request.messages());
                if (heldCumulatively.intersects(toAny(Defect::involvesLog))) {
                    // A replay that has lost the cumulative acknowledgement avoids this defect.
                    contested = contested.plus(request.messages());
                }
            }
            if (hasReturnedToStock && end.ending() != Ending.COMMIT) {
                afterLoad(Defect.REPLAY_MISSES_ABORT, request.messages().within(to(Defect.REPLAY_DROPS_RECORD)));
            }
            if (end.ending() == Ending.COMMIT) {
                onCommit(request);
            } else if (!request.cumulative() && !sequence.sendsBatchSize()) {
                Messages parts = topic.parts(request.messages());
                now(Defect.ABORT_KEEPS_OWN_PART, parts);
                now(
                        Defect.ABORT_RELEASES_OTHER_PARTS,
                        topic.wholeEntries(parts).minus(parts).minus(model.free()));
            }
        }
        if (end.ending() != Ending.COMMIT) {
            afterLoad(
                    Defect.REPLAY_ABORTS_OTHER_TRANSACTION,
                    messagesOf(open.stream().filter(Request::cumulative)));
        }
    }

    private void onCommit(Request request) {
        committed.add(request);
        if (!hasReturnedToStock) {
            commitsBeforeReturn++;
        }
        if (request.cumulative()) {
            onMarkDelete(request.messages());
        } else {
            partsInHandle = partsInHandle.plus(topic.parts(request.messages()));
        }
    }

    private void onMarkDelete(Messages covered) {
        Messages restOfBatch = topic.wholeEntries(covered).minus(covered);
        now(Defect.CUMULATIVE_ACK_REPLACES_INDEXES, restOfBatch.within(model.possiblyAcknowledged()));
    }

    /** Only the stored cursor can show this seek, and the replay of the last reload comes after it. */
    private void onSeekAtLoad(Messages back) {
        onSeek(back, hasLostAcks ? topic.all() : topic.parts(model.committedInCursor()));
        now(Defect.REPLAY_UNDOES_SEEK, seekRepair.unnoticed());
        onReplay(lastReload);
    }

    /** @param notLoaded acknowledgements that the cursor may lack until a replay */
    private void onSeek(Messages back, Messages notLoaded) {
        movedBack = true;
        Messages undone = back.within(messagesOf(committed.stream()));
        if (corrections.seekRepair()) {
            seekRepair.onSeek(
                    undone, toAny(defect -> defect.causes(Symptom.FORGOTTEN)).plus(notLoaded));
        } else {
            afterLoad(Defect.REPLAY_UNDOES_SEEK, undone);
        }
        now(Defect.SEEK_KEEPS_BATCH_PARTS, back.within(partsInHandle));
        clearedBySeek = clearedBySeek.plus(back.within(model.possiblyAcknowledged()));
    }

    private void onReload(Reload reload) {
        lastReload = reload;
        holdersSinceLoad.clear();
        now(Defect.REPLAY_UNDOES_SEEK, seekRepair.onReload(reload, to(Defect.CUMULATIVE_ACK_HIDES_END)));
        if (reload instanceof Operation.ReturnToStock) {
            hasReturnedToStock = true;
            corrections = Corrections.NONE;
        }
        if (reload instanceof Kill kill && kill.cursor() == Cursor.AS_WRITTEN) {
            now(Defect.SEEK_STORES_OLD_ACKS, clearedBySeek);
        }
        onReplay(reload);
    }

    private void onReplay(Reload reload) {
        atNextLoad.forEach((defect, messages) -> {
            if (!(corrections.replay() && defect.isOnlyInStockReplay())) {
                now(defect, messages);
            }
        });
        contested = contested.plus(displacedAfterReturn());
        boolean partlyStored = sequence.settings().smallCursorLimits()
                || reload instanceof Kill kill && kill.cursor() != Cursor.CURRENT;
        movedBack |= partlyStored;
        hasLostAcks |= partlyStored;
        if (movedBack) {
            contested = contested.plus(overlappingRefusals()).plus(displacedByRefusal());
        }
        if (!recognisesRefusals()) {
            now(Defect.REPLAY_ACCEPTS_REFUSED_ACK, topic.wholeEntries(refusedCumulatively));
        }
        open.stream()
                .filter(this::meetsOtherAck)
                .forEach(request -> now(Defect.REPLAY_DROPS_RECORD, request.messages()));
        committed.stream()
                .filter(request ->
                        partlyStored || !topic.parts(request.messages()).isEmpty())
                .filter(request -> meetsOtherAck(request) || isList(request))
                .forEach(request -> now(Defect.REPLAY_DROPS_RECORD, request.messages()));
    }

    /** The plug-in's replay knows the holder for certain if only cumulative commits have moved the cursor. */
    private boolean recognisesRefusals() {
        return corrections.replay()
                && !movedBack
                && ordinary.isEmpty()
                && committed.stream().allMatch(Request::cumulative);
    }

    /**
     * Both brokers are stock now, and their replays accept a refused cumulative acknowledgement. The reference accepts
     * another or none, only because its log also has an earlier refused one, or a commit that undoes a seek.
     */
    private Messages displacedAfterReturn() {
        Messages onlyInReference = refusedBeforeReturn.plus(to(Defect.REPLAY_UNDOES_SEEK));
        Messages accepted = Messages.union(
                topic.partitions().stream().map(refusedAfterReturn::within).filter(onlyInReference::intersects));
        return accepted.plus(messagesOf(open.stream()
                .filter(request -> request.cumulative() && request.messages().intersects(accepted))));
    }

    /**
     * Without its guard, a cumulative acknowledgement behind the cursor is logged. Once the cursor has moved back, both
     * replays take it for the holder. That of stock recovers by accident, at the abort of any transaction.
     */
    private Messages displacedByRefusal() {
        return refusedByCursor.plus(messagesOf(open.stream()
                .filter(request -> request.cumulative() && request.messages().intersects(refusedByCursor))));
    }

    /** Includes the accepted acknowledgements that these can displace. */
    private Messages overlappingRefusals() {
        Messages overlapping = Messages.union(refused.stream()
                .filter(one -> hasReturnedToStock && Collections.frequency(refused, one) > 1
                        || refused.stream().anyMatch(other -> !other.equals(one) && other.intersects(one))));
        return overlapping.plus(messagesOf(Stream.concat(open.stream(), committed.stream())
                .filter(request -> !request.cumulative() && request.messages().intersects(overlapping))));
    }

    private boolean meetsOtherAck(Request request) {
        if (request.cumulative()) {
            return !recognisesRefusals() && request.messages().intersects(refusedCumulatively)
                    || open.contains(request)
                            && model.possiblyAcknowledged()
                                    .plus(corrections.replay() ? Messages.NONE : widenedCommits())
                                    .containsAll(request.messages());
        }
        return request.messages().intersects(ordinary.plus(rivalsOf(request)));
    }

    @SuppressWarnings("ReferenceEquality") // A repeated request is equal, and counts as another one.
    private Messages rivalsOf(Request request) {
        return messagesOf(Stream.concat(open.stream(), committed.stream()).filter(other -> other != request))
                .plus(toAny(defect -> defect.causes(WITHHELD)));
    }

    private boolean isList(Request request) {
        return !request.cumulative() && topic.entriesOf(request.messages()).size() > 1;
    }

    private static Messages messagesOf(Stream<Request> requests) {
        return Messages.union(requests.map(Request::messages));
    }

    private Messages to(Defect defect) {
        return exposed.getOrDefault(defect, Messages.NONE);
    }

    private Messages toAny(Predicate<Defect> which) {
        return Messages.union(exposed.keySet().stream().filter(which).map(this::to));
    }

    private void now(Defect defect, Messages messages) {
        exposed.merge(defect, messages, Messages::plus);
    }

    private void afterLoad(Defect defect, Messages messages) {
        atNextLoad.merge(defect, messages, Messages::plus);
    }
}
