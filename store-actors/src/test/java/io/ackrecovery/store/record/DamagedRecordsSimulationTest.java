package io.ackrecovery.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.DamagedBytes;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DamagedRecordsSimulationTest {

    private static final LogPosition AT = new LogPosition(1, 2);

    @Test
    void aPendingAckEntryIsAppliedOrRejectedWithTheOffset() throws Exception {
        List<PendingAckRecord> records = List.of(
                Records.ackPart(1, 4, 70, -2, 5), Records.ack(1, 4, 5), Records.ackUpTo(2, 9), Records.commit(1));
        for (byte[] valid :
                List.of(PendingAckRecordFormat.encode(records.get(0)), PendingAckRecordFormat.encodeBatch(records))) {
            assertMalformed(DamagedBytes.failures(valid, bytes -> {
                PendingAckState state = new PendingAckState();
                PendingAckRecordFormat.decode(bytes).forEach(record -> state.apply(AT, record));
                assertThat(state.recordsApplied()).isPositive();
            }));
        }
    }

    /** An update, and a batch of a new transaction and an update. */
    @ParameterizedTest
    @ValueSource(strings = {"08031007180120002801", "0e0100010a060800100718010a0a08031007180120002801"})
    void aCoordinatorEntryIsReadOrRejectedWithTheOffset(String hex) throws Exception {
        CoordinatorRecordReader reader = new CoordinatorRecordReader();

        assertMalformed(DamagedBytes.failures(
                HexFormat.of().parseHex(hex),
                bytes -> assertThat(reader.read(new LogEntry(AT, bytes))).isNotEmpty()));
    }

    @Test
    void aDamagedMessageIsNoFailureAndDoesNotAffectTheNext() throws Exception {
        MessageRecordReader reader = new MessageRecordReader();
        byte[] commit = HexFormat.of().parseHex("0e020000000208010e010000000000000009a00115b00107b80101");

        assertThat(DamagedBytes.failures(commit, bytes -> {
                    reader.read(new LogEntry(AT, bytes));
                    assertThat(reader.read(new LogEntry(AT, commit)))
                            .isEqualTo(new MessageRecord(AT, new TxnId(1, 7), MessageRecord.Kind.COMMIT));
                }))
                .isEmpty();
    }

    private static void assertMalformed(List<Exception> failures) {
        assertThat(failures)
                .hasSizeGreaterThan(1_000)
                .allMatch(failure -> failure instanceof MalformedRecord
                        && failure.getMessage().matches(".+ at byte \\d+"));
    }
}
