package io.ackrecovery.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecord.Operation;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorTransactionsTest {
    /** The cursor has forgotten the deleted records of the first and the last entry, which others still need. */
    @Test
    void aTransactionEndsAlthoughOnlyItsDecisionIsKnownToBeDeleted() {
        CoordinatorTransactions transactions = new CoordinatorTransactions(new CoordinatorTransactions.Owner() {
            @Override
            public boolean isDeleted(CoordinatorRecord record) {
                return record.status() == Status.COMMITTING;
            }

            @Override
            public void delete(List<CoordinatorRecord> records) {}

            @Override
            public void deleteBefore(LogPosition entry) {}
        });

        transactions.apply(List.of(
                entry(0, Operation.NEW, null, null),
                entry(1, Operation.UPDATE, Status.OPEN, Status.COMMITTING),
                entry(2, Operation.UPDATE, Status.COMMITTING, Status.COMMITTED)));

        assertThat(transactions.finish()).isEmpty();
    }

    @Test
    void aFinishedTransactionDoesNotKeepItsLargeEntry() {
        List<CoordinatorRecord> deleted = new ArrayList<>();
        CoordinatorTransactions transactions = new CoordinatorTransactions(new CoordinatorTransactions.Owner() {
            @Override
            public boolean isDeleted(CoordinatorRecord record) {
                return false;
            }

            @Override
            public void delete(List<CoordinatorRecord> records) {
                deleted.addAll(records);
            }

            @Override
            public void deleteBefore(LogPosition entry) {}
        });
        LogEntry large = new LogEntry(new LogPosition(1, 0), new byte[2 << 20]);

        transactions.apply(List.of(List.of(new CoordinatorRecord(
                large, 0, 1, new TxnId(0, 1), Operation.UPDATE, Status.COMMITTING, Status.COMMITTED, 1))));

        assertThat(deleted).hasSize(1);
    }

    @Test
    void aGapIsDeletedOnlyIfEveryUnfinishedTransactionBeganAfterIt() {
        LogGap gap = new LogGap(new LogPosition(1, 3), new LogPosition(1, 5), 2);

        assertThat(deletedBefore(gap, List.of())).containsExactly(gap.resumeAt());
        assertThat(deletedBefore(gap, entry(5, Operation.NEW, null, null))).containsExactly(gap.resumeAt());
        assertThat(deletedBefore(gap, entry(2, Operation.NEW, null, null))).isEmpty();
        assertThat(deletedBefore(gap, entry(5, Operation.UPDATE, Status.OPEN, Status.COMMITTING)))
                .isEmpty();
    }

    @Test
    void aGapThatIsOnlyUnavailableIsKept() {
        LogGap gap = new LogGap(new LogPosition(1, 3), new LogPosition(1, 5), 2);

        assertThat(deletedBefore(gap, true, List.of())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 50", "3, 90", "4, 90", "5,"})
    void theFirstRecordAfterADroppedLedgerBoundsItsIds(long dropped, Long highest) {
        CoordinatorTransactions transactions = deletingInto(new ArrayList<>());
        transactions.apply(List.of(begin(1, 0, 7), begin(3, 0, 50), begin(3, 1, 51), begin(5, 0, 90), begin(5, 1, 91)));
        transactions.onDropped(dropped);

        assertThat(transactions.lastGap())
                .contains(new CoordinatorTransactions.LastGap(
                        new LogPosition(dropped + 1, 0),
                        highest == null ? OptionalLong.empty() : OptionalLong.of(highest)));
    }

    private static List<CoordinatorRecord> begin(long ledger, long entryId, long id) {
        LogEntry entry = new LogEntry(new LogPosition(ledger, entryId), new byte[0]);
        return List.of(new CoordinatorRecord(entry, 0, 1, new TxnId(0, id), Operation.NEW, null, null, id));
    }

    private static List<LogPosition> deletedBefore(LogGap gap, List<CoordinatorRecord> records) {
        return deletedBefore(gap, false, records);
    }

    private static List<LogPosition> deletedBefore(LogGap gap, boolean mayReturn, List<CoordinatorRecord> records) {
        List<LogPosition> deleted = new ArrayList<>();
        CoordinatorTransactions transactions = deletingInto(deleted);
        transactions.onSkipped(gap, mayReturn);
        transactions.apply(List.of(records));
        transactions.deleteGaps(transactions.finish());
        return deleted;
    }

    private static CoordinatorTransactions deletingInto(List<LogPosition> deleted) {
        return new CoordinatorTransactions(new CoordinatorTransactions.Owner() {
            @Override
            public boolean isDeleted(CoordinatorRecord record) {
                return false;
            }

            @Override
            public void delete(List<CoordinatorRecord> finished) {}

            @Override
            public void deleteBefore(LogPosition entry) {
                deleted.add(entry);
            }
        });
    }

    private static List<CoordinatorRecord> entry(int id, Operation operation, Status expected, Status status) {
        LogEntry entry = new LogEntry(new LogPosition(1, id), new byte[0]);
        return List.of(new CoordinatorRecord(entry, 0, 2, new TxnId(0, 7), operation, expected, status, 7));
    }
}
