package io.ackrecovery.differential;

import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.Reload;
import io.ackrecovery.differential.Operation.TxnAck;
import java.util.HashMap;
import java.util.Map;

/**
 * Follows a sequence and finds the seeks that the plug-in may leave without a repair. The periodic check can come at
 * any step or at none, so only the repair before an unload is certain.
 */
final class SeekRepair {

    private final Topic topic;
    private final Model model;

    /** By open transaction, with refused acknowledgements. */
    private final Map<Integer, Messages> openWhole = new HashMap<>();

    private Messages loggedParts = Messages.NONE;
    private Messages cumulativeAtCommit = Messages.NONE;

    /** The commits that seeks have undone since the last load. */
    private Messages due = Messages.NONE;

    /** The plug-in watches one of these. An ordinary acknowledgement of it hides the seek. */
    private Messages watched = Messages.NONE;

    private Messages unnoticed = Messages.NONE;

    SeekRepair(Topic topic, Model model) {
        this.topic = topic;
        this.model = model;
    }

    /** Call this before the other methods, and before the model applies the operation. */
    void apply(Operation operation, Answer answer) {
        unnoticed = unnoticed.plus(
                due.within(partitionsOf(model.ordinaryAcks(operation, answer).within(watched))));
        if (operation instanceof TxnAck ack) {
            Messages parts = topic.parts(ack.messages());
            loggedParts = loggedParts.plus(parts);
            openWhole.merge(ack.transaction(), ack.messages().minus(parts), Messages::plus);
        } else if (operation instanceof End end) {
            openWhole.remove(end.transaction());
            if (end.ending() == Ending.COMMIT) {
                cumulativeAtCommit = cumulativeAtCommit.plus(model.pendingCumulatively());
            }
        }
    }

    /**
     * @param undone the messages from the target on that any transaction has committed
     * @param forgotten what the cursor may lack because of other defects
     */
    void onSeek(Messages undone, Messages forgotten) {
        Messages fresh = undone.within(model.possiblyAcknowledged());
        Messages visible = fresh.within(model.committedInCursor()).minus(topic.wholeEntries(forgotten));
        if (visible.isEmpty()) {
            unnoticed = unnoticed.plus(fresh);
        } else {
            due = due.plus(fresh);
            watched = watched.plus(topic.wholeEntries(topic.from(visible.last())));
        }
    }

    /** The undone commits of the seeks that the plug-in may have missed. */
    Messages unnoticed() {
        return unnoticed;
    }

    /**
     * Returns the undone commits that the log may still have.
     *
     * @param neverEnded acknowledgements whose end the handle may have ignored
     */
    Messages onReload(Reload reload, Messages neverEnded) {
        Messages unsafe = Messages.union(openWhole.values().stream())
                .within(loggedParts)
                .plus(model.pendingCumulatively().within(cumulativeAtCommit))
                .plus(neverEnded);
        Messages unrepaired = unnoticed.plus(reload instanceof Kill ? due : due.within(partitionsOf(unsafe)));
        due = Messages.NONE;
        watched = Messages.NONE;
        return unrepaired;
    }

    private Messages partitionsOf(Messages messages) {
        return Messages.union(topic.partitions().stream().filter(messages::intersects));
    }
}
