package io.ackrecovery.operations.hanging;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.record.CoordinatorRecord;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * For the replay of a coordinator's log that another process owns. Deletes nothing.
 *
 * @param deleted whether the stored cursor has deleted the record with this index from this entry
 */
public record ForeignCoordinator(BiPredicate<LogPosition, Integer> deleted) implements CoordinatorTransactions.Owner {

    @Override
    public boolean isDeleted(CoordinatorRecord record) {
        return deleted.test(record.entry().position(), record.index());
    }

    @Override
    public void delete(List<CoordinatorRecord> records) {}

    @Override
    public void deleteBefore(LogPosition entry) {}
}
