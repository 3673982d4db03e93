package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.operations.account.MessageOrigin;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.operations.survey.ParticipantLog;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one comparison of the logs has found in a topic or subscription. */
sealed interface ParticipantState {

    /**
     * @param markers the commits and aborts in the log; a transaction still holds what it has written after its end
     * @param inDoubt the transactions that skipped entries of a topic may have ended
     */
    record Read(
            Map<TxnId, Hold> holds,
            Map<TxnId, Set<Decision>> markers,
            boolean isTerminated,
            boolean hasGap,
            Set<TxnId> inDoubt)
            implements ParticipantState {

        Trace of(TxnId transaction) {
            return new Trace(holds.containsKey(transaction), markers.getOrDefault(transaction, Set.of()));
        }
    }

    record Absent(ParticipantLog.Missing missing) implements ParticipantState {}

    record Unreadable(String cause) implements ParticipantState {
        /** A topic that brokers can read, but this command cannot. */
        static final Unreadable TRANSFORMED = new Unreadable("not examined, because " + TopicEntries.REASON);
    }

    /**
     * What one transaction holds back.
     *
     * @param position the first held position in the topic; the last one for a cumulative acknowledgement
     * @param earliest and {@code latest} bound the time of the transaction's first record
     * @param origin that of its first message in a topic
     */
    record Hold(
            String position,
            String text,
            Optional<Instant> earliest,
            Optional<Instant> latest,
            Optional<MessageOrigin> origin) {

        Hold(String position, String text, Optional<Instant> earliest, Optional<Instant> latest) {
            this(position, text, earliest, latest, Optional.empty());
        }
    }
}
