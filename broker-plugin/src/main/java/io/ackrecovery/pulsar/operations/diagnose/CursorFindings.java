package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.CursorAdvice;
import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;

/** The finding about a subscription, reader or replicator that needs an entry that cannot be read. */
record CursorFindings(StorageFacts.StuckCursor cursor) {
    /** Another Pulsar cluster can still deliver the messages of a replicated subscription. */
    Cause cause() {
        return cursor.entry().lost()
                        && cursor.entry().tieredStorage() == null
                        && cursor.entry().role() != Role.REPLICATED_SUBSCRIPTION
                ? Cause.MESSAGES_LOST
                : Cause.MESSAGES_UNAVAILABLE;
    }

    String effect() {
        boolean isAhead = cursor.entry().ahead();
        if (cursor.entry().role() == Role.REPLICATOR) {
            return isAhead ? "The replication of {} will be blocked." : "The replication of {} is blocked.";
        }
        return isAhead ? "Consumers of {} will be blocked." : cause().effect;
    }

    String summary() {
        TopicFacts.Unreadable entry = cursor.entry();
        String subject = switch (entry.role()) {
            case SUBSCRIPTION -> "Subscription ";
            case REPLICATED_SUBSCRIPTION -> "Replicated subscription ";
            case READER -> "Reader ";
            case REPLICATOR -> "Replicator ";
        };
        String loss = cause() == Cause.MESSAGES_LOST && !entry.topicReplicated()
                ? "is lost."
                : "this Pulsar cluster no longer has.";
        String state = entry.lost() ? loss : "cannot be read now.";
        return subject + cursor.name() + (entry.ahead() ? " will stop" : " stands") + " at entry " + entry.entry()
                + " of the topic's ledger "
                + entry.ledger() + ", which "
                + (entry.tieredStorage() == null ? state : "cannot be read from " + entry.tieredStorage() + ".");
    }

    Advice advice() {
        TopicFacts.Unreadable entry = cursor.entry();
        if (hasCopy()) {
            return TopicAdvice.forFailedRead(cursor.topic());
        }
        CursorAdvice advice = new CursorAdvice(cursor.topic(), cursor.name(), entry.role(), entry.topicReplicated());
        if (entry.tieredStorage() != null) {
            return advice.forOffloaded(entry.tieredStorage(), entry.gap(), entry.backlogBefore());
        }
        if (entry.skip() != null) {
            return advice.forLost(entry.skip());
        }
        return entry.gap() == null
                ? advice.forUnreadable(Disks.of(entry.copies()))
                : advice.forGap(entry.gap(), entry.backlogBefore());
    }

    private boolean hasCopy() {
        CopyFacts copies = cursor.entry().copies();
        return cursor.entry().gap() == null && copies != null && copies.hasCopy();
    }

    Draft inTopic(Observations seen) {
        TopicFacts.Unreadable entry = cursor.entry();
        Draft draft = new Draft(cause(), summary())
                .effect(effect())
                .detail(entry.error())
                .steps(advice());
        if (entry.tieredStorage() != null) {
            return draft.ends("when the storage is back", null);
        }
        if (hasCopy() && !entry.lost()) {
            return draft.copies(entry.copies());
        }
        return entry.lost()
                ? draft.copies(entry.copies()).lasts()
                : new TopicFindings(seen)
                        .withBookies(draft, entry.bookies(), entry.copies())
                        .ends("when the storage is back", null);
    }
}
