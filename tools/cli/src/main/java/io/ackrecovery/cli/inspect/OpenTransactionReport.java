package io.ackrecovery.cli.inspect;

import io.ackrecovery.operations.advice.AdminCommands;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.OpenTransaction;
import java.util.List;

/**
 * Report of an open transaction.
 *
 * @param firstRecord log entry of its first record
 * @param lastRecord log entry of its last record
 * @param holds individually acknowledged topic positions
 * @param holdsUpTo cumulatively acknowledged topic position; null for none
 * @param abortCommand command that aborts the transaction
 */
record OpenTransactionReport(
        String transaction,
        String firstRecord,
        String lastRecord,
        List<String> holds,
        String holdsUpTo,
        String abortCommand) {

    static List<OpenTransactionReport> of(List<OpenTransaction> open) {
        return open.stream().map(OpenTransactionReport::of).toList();
    }

    private static OpenTransactionReport of(OpenTransaction open) {
        return new OpenTransactionReport(
                open.txnId().toString(),
                open.first().toString(),
                open.last().toString(),
                open.individual().stream().map(AckedPosition::toString).toList(),
                open.cumulative().map(AckedPosition::toString).orElse(null),
                AdminCommands.abort(open.txnId()));
    }
}
