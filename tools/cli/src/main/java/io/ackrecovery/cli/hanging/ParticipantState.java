package io.ackrecovery.cli.hanging;

import io.ackrecovery.log.survey.ParticipantLog;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.record.TxnId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** What a look has found in a topic or subscription. */
sealed interface ParticipantState {

    /** @param markers the ends that the log has; a transaction can still hold what it has done after its end */
    record Read(Map<TxnId, Hold> holds, Map<TxnId, Decision> markers) implements ParticipantState {}

    record Absent(ParticipantLog.Missing missing) implements ParticipantState {}

    record Unreadable(String cause) implements ParticipantState {}

    /**
     * What one transaction holds back.
     *
     * @param position the first in the topic; the last for a cumulative acknowledgement
     * @param earliest and {@code latest} bound the time of its first record
     */
    record Hold(String position, String text, Optional<Instant> earliest, Optional<Instant> latest) {}

    /** Only a coordinator commits, but a broker also aborts by itself what it takes for a leftover. */
    static Decision stronger(Decision one, Decision other) {
        return one == Decision.COMMIT ? one : other;
    }
}
