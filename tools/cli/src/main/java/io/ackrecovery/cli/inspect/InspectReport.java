package io.ackrecovery.cli.inspect;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.hanging.HangingComparison;
import java.util.List;

/**
 * Report of one log; the components are the fields of the JSON document, see {@code docs/json.md}.
 *
 * @param version version of the document; increases when a field is removed or changes its meaning
 * @param source name of the log, or the file
 * @param topic null if the log does not belong to a subscription
 * @param deleteCommand command that deletes an orphan; null for other logs
 * @param markDelete null if the log has no cursor
 * @param first first entry to replay; null if the log could not be opened
 * @param end last entry to replay; before {@code first} if there is none
 * @param entries number of entries to replay; null if the log could not be opened
 * @param ended whether the replay reached the end, with or without losses
 * @param failure why the replay did not reach the end; null if it did
 * @param endedRecords number of records that do not belong to an open transaction; null for other kinds of logs, like the next one
 * @param entriesAfterCheckpoint approximate number of entries that a checkpoint would leave
 * @param openTransactions transactions that are open after the last replayed entry
 * @param records null without {@code --records}
 * @param hanging null for a file and for a log that no broker loads
 */
record InspectReport(
        int version,
        String source,
        String topic,
        String subscription,
        boolean foreign,
        String deleteCommand,
        String markDelete,
        String subscriptionMarkDelete,
        List<LedgerReport> ledgers,
        String first,
        String end,
        Long entries,
        boolean ended,
        String failure,
        List<Loss> losses,
        Long endedRecords,
        Long entriesAfterCheckpoint,
        List<OpenTransactionReport> openTransactions,
        List<EntryRecords> records,
        HangingComparison hanging) {

    static final int VERSION = 1;

    /** The records of one entry as text. */
    record EntryRecords(String entry, List<String> records) {}

    InspectReport with(HangingComparison found) {

        return new InspectReport(
                version,
                source,
                topic,
                subscription,
                foreign,
                deleteCommand,
                markDelete,
                subscriptionMarkDelete,
                ledgers,
                first,
                end,
                entries,
                ended,
                failure,
                losses,
                endedRecords,
                entriesAfterCheckpoint,
                openTransactions,
                records,
                topic == null ? found : found.in(topic));
    }

    @JsonIgnore
    ExitCode exitCode() {
        if (!losses.isEmpty()) {
            return ExitCode.UNHEALTHY;
        }
        return ended ? ExitCode.OK : ExitCode.UNREACHABLE;
    }
}
