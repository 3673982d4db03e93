package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreview;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs every command, including refused ones: its name, the recovery, the client and the answer. */
public final class CommandAudit {
    private static final Logger LOG = LoggerFactory.getLogger("io.ackrecovery.audit");
    private static final int MAX_TEXT = 512;

    private CommandAudit() {}

    public static void command(String command, String id, String from, Answer answer) {
        LOG.info("{} {} by {}: {}", command, oneLine(id), oneLine(from), oneLine(answer.text()));
    }

    /**
     * Logs the transactions that a skip may affect, in addition to the line of the command.
     *
     * @param loss null if unknown
     * @param failure why it is unknown; null if there is no preview for this failure
     */
    static void skipped(String id, String from, LossPreview loss, Throwable failure) {
        LOG.info("skip {} by {}: {}", oneLine(id), oneLine(from), oneLine(effect(loss, failure)));
    }

    private static String effect(LossPreview loss, Throwable failure) {
        if (loss == null) {
            return "the affected transactions are unknown"
                    + (failure == null ? "" : ": " + Causes.text(Causes.unwrap(failure)));
        }
        String affected = loss.transactions().stream()
                .map(each -> "; " + each.transaction() + " " + TermNames.of(each.effect()))
                .collect(Collectors.joining());
        return "affected transactions: %s found, others unknown%s. %s"
                .formatted(loss.transactionCount(), affected, String.join(" ", loss.notes()));
    }

    /** Removes line breaks, so that a request cannot forge log lines. */
    private static String oneLine(String text) {
        String line = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
        return line.length() <= MAX_TEXT ? line : line.substring(0, MAX_TEXT - 3) + "...";
    }
}
