package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.PulsarAdminCommand;
import io.ackrecovery.cli.hanging.HangingTransaction;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.OpenTransaction;
import java.util.List;
import java.util.Map;

/**
 * Report of an open transaction.
 *
 * @param firstRecord log entry of its first record
 * @param lastRecord log entry of its last record
 * @param holds individually acknowledged topic positions
 * @param holdsUpTo cumulatively acknowledged topic position; null for none
 * @param abortCommand command that aborts the transaction; null if it hangs and must be committed
 */
record OpenTransactionReport(
        String transaction,
        String firstRecord,
        String lastRecord,
        List<String> holds,
        String holdsUpTo,
        String abortCommand) {

    OpenTransactionReport with(Map<String, HangingTransaction> hanging) {
        HangingTransaction found = hanging.get(transaction);
        return found == null
                ? this
                : new OpenTransactionReport(
                        transaction, firstRecord, lastRecord, holds, holdsUpTo, found.abortCommand());
    }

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
                PulsarAdminCommand.abort(open.txnId()));
    }
}
