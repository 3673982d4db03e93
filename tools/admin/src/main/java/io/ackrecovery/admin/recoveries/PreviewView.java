package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A preview of what a skip would lose, as JSON.
 *
 * @param preview identifies the preview; a skip must send it back
 * @param complete false if the transactions are only a part of those that a preview can find
 * @param reading whether the log is still being read, so that another request shows more
 * @param gap null if unknown
 * @param times null if there is no gap, or this node does not look for times
 */
record PreviewView(
        String preview,
        boolean complete,
        boolean reading,
        String id,
        String lastCause,
        RecoveryView.GapView gap,
        @JsonInclude(JsonInclude.Include.NON_NULL) TimesView times,
        List<AffectedView> transactions,
        int transactionCount,
        List<String> notes,
        List<Paragraph> paragraphs) {
    private static final int NAME_BYTES = 16;

    record AffectedView(String transaction, String effect, List<String> positions, int positionCount) {
        private static AffectedView of(LossPreview.Affected affected) {
            return new AffectedView(
                    affected.transaction(),
                    TermNames.of(affected.effect()),
                    affected.positions(),
                    affected.positionCount());
        }
    }

    /** The times are also a note, which every client shows. Only the note of an incomplete preview precedes it. */
    static PreviewView of(RecoveryStatus status, LossPreview loss, Optional<TimesView> times) {
        return of(name(status), status.id(), status.lastCause(), loss, times);
    }

    static PreviewView of(String name, String id, String lastCause, LossPreview loss, Optional<TimesView> times) {
        List<String> notes = new ArrayList<>(loss.notes());
        int index = loss.coverage() == LossPreview.Coverage.COMPLETE ? 0 : Math.min(1, notes.size());
        times.ifPresent(found -> notes.add(index, found.text()));
        return new PreviewView(
                name,
                loss.coverage() == LossPreview.Coverage.COMPLETE,
                loss.coverage() == LossPreview.Coverage.READING,
                id,
                lastCause,
                RecoveryView.GapView.of(loss.gap()),
                times.orElse(null),
                loss.transactions().stream().map(AffectedView::of).toList(),
                loss.transactionCount(),
                notes,
                Paragraph.of(
                        notes,
                        loss.cautions().stream()
                                .map(caution -> Paragraph.caution(caution.note(), caution.lasts()))
                                .toList()));
    }

    /** Without details: only the last failure is known. */
    static PreviewView of(RecoveryStatus status) {
        String note = LossPreview.INCOMPLETE + "details of the loss are not available; see the last failure.";
        return new PreviewView(
                name(status),
                false,
                false,
                status.id(),
                status.lastCause(),
                null,
                null,
                List.of(),
                0,
                List.of(note),
                List.of(Paragraph.note(note)));
    }

    /** A hash of the last failure, so that the server needs no state and the preview expires with the next failure. */
    static String name(RecoveryStatus status) {
        return name(status.id(), status.lastCause());
    }

    static String name(String id, String loss) {
        byte[] content = (id + "\n" + loss).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(sha256().digest(content), 0, NAME_BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
