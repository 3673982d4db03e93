package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler refuses one record of a batch once. No record is applied twice, and only that one can be skipped. */
class PartlyAppliedTest {

    private final List<LogPosition> applied = new ArrayList<>();
    private final List<LogPosition> toRefuse = new ArrayList<>();
    private final StoreDriver store = StoreDriver.create(
                    "max-batch-entries = 3",
                    RecordHandler.of(LogEntry::position, this::apply),
                    UnaryOperator.identity())
            .write(9);

    private void apply(LogPosition record) {
        if (toRefuse.remove(record)) {
            throw new IllegalStateException("refused");
        }
        applied.add(record);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void theNextAttemptResumesAtThatRecord(int index) {
        toRefuse.add(store.written().get(index));

        assertThat(isPositionKnown(store.begin())).isTrue();
        assertThat(store.reports(RecoveryReport.Progressed.class))
                .last()
                .isEqualTo(new RecoveryReport.Progressed("id", 1, new Progress(index, index, 9)));
        assertThat(store.begin().recovered().gaps()).isEmpty();
        assertThat(applied).isEqualTo(store.written());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void aSkipLeavesOutThatRecord(int index) {
        toRefuse.add(store.written().get(index));

        assertThat(store.begin().skip().recovered().gaps()).hasSize(1);
        assertThat(applied).isEqualTo(store.writtenWithout(index));
    }

    @Test
    void aCountThatNamesNoRecordOfTheBatchIsNoPosition() {
        StoreDriver other = StoreDriver.create().write(3);
        other.target.hold().completeExceptionally(new PartlyApplied(3, new IllegalStateException()));

        assertThat(isPositionKnown(other.begin())).isFalse();
        assertThat(other.failed().skippable()).isFalse();
    }

    private static boolean isPositionKnown(StoreDriver failed) {
        return ((ReplayTargetFailed) failed.failed().cause()).isPositionKnown();
    }
}
