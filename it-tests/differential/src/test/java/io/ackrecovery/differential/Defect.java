package io.ackrecovery.differential;

import static io.ackrecovery.differential.Deviation.Symptom.FORGOTTEN;
import static io.ackrecovery.differential.Deviation.Symptom.WITHHELD;

import io.ackrecovery.differential.Deviation.Symptom;
import java.util.Set;

/** The defects of Pulsar that excuse a wrong answer of both brokers. {@link Exposure} has their conditions. */
enum Defect {
    /** A replay repeats commits that a seek has undone. */
    REPLAY_UNDOES_SEEK(WITHHELD),
    /** A seek writes the cursor with the acknowledgements that it is about to clear. */
    SEEK_STORES_OLD_ACKS(WITHHELD),
    /** The handle remembers acknowledged parts of a batch, and a seek does not clear them. */
    SEEK_KEEPS_BATCH_PARTS(WITHHELD),
    /** An acknowledgement is logged before it is checked, and a replay may no longer see the conflict. */
    REPLAY_ACCEPTS_REFUSED_ACK(WITHHELD),
    /** A replay drops a whole record if one of its messages is acknowledged or pending. */
    REPLAY_DROPS_RECORD(FORGOTTEN),
    /** A replay ignores the ack set of a cumulative acknowledgement. */
    REPLAY_WIDENS_CUMULATIVE_ACK(WITHHELD),
    /** A replayed abort clears the cumulative acknowledgement of any transaction. */
    REPLAY_ABORTS_OTHER_TRANSACTION(FORGOTTEN),
    /** A handle that has dropped every record logs no aborts. After a seek, a replay holds their messages. */
    REPLAY_MISSES_ABORT(WITHHELD),
    /** While the handle has a cumulative acknowledgement, it does not end individual ones. */
    CUMULATIVE_ACK_HIDES_END(WITHHELD, FORGOTTEN),
    /** A cumulative acknowledgement inside a batch replaces the batch indexes of the cursor. */
    CUMULATIVE_ACK_REPLACES_INDEXES(FORGOTTEN),
    /** Since Pulsar 5.0, a commit fails if the cursor has passed its cumulative acknowledgement. */
    COMMIT_BEHIND_CURSOR_FAILS(Symptom.UNANSWERED),
    /** A cursor that is loaded from the metadata store has no batch indexes (apache/pulsar 26475). */
    LOAD_FORGETS_BATCH_INDEXES(FORGOTTEN),
    /** Without {@code batch_size}, an abort does not release a part of a batch. */
    ABORT_KEEPS_OWN_PART(WITHHELD),
    /** Without {@code batch_size}, an abort releases the other parts of the batch. */
    ABORT_RELEASES_OTHER_PARTS(FORGOTTEN),
    /** The conflict check misses an overlap without {@code batch_size}, with a whole entry, or in an omitted word. */
    BATCH_CONFLICT_MISSED(FORGOTTEN);

    private final Set<Symptom> symptoms;

    Defect(Symptom... symptoms) {
        this.symptoms = Set.of(symptoms);
    }

    /** Whether it depends on the log or its replay, so that the plug-in could be the cause. */
    boolean involvesLog() {
        return name().startsWith("REPLAY_");
    }

    /** Whether the plug-in's replay never has it, with any settings. */
    boolean isOnlyInStockReplay() {
        return this == REPLAY_WIDENS_CUMULATIVE_ACK || this == REPLAY_ABORTS_OTHER_TRANSACTION;
    }

    boolean causes(Symptom symptom) {
        return symptoms.contains(symptom);
    }
}
