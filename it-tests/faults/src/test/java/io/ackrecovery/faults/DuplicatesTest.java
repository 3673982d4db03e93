package io.ackrecovery.faults;

import static io.ackrecovery.faults.Duplicates.Cause.LAST_OF_BATCH;
import static io.ackrecovery.faults.Duplicates.Cause.RESENT;
import static io.ackrecovery.faults.Duplicates.Cause.SOURCE_RECONNECTED;
import static io.ackrecovery.faults.Duplicates.Cause.UNKNOWN;
import static io.ackrecovery.faults.RealApplication.CLIENT_2_10;
import static io.ackrecovery.faults.RealApplication.FLINK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DuplicatesTest {

    @Test
    void oneResultPerInputIsNoDuplicate() {
        assertThat(causes(CLIENT_2_10, "1:0:-1:0 a 0 T", "1:0:-1:1 a 1 T", "1:1:-1 a 2 U"))
                .isEmpty();
    }

    @Test
    void aCopyOfOneMessageWasResent() {
        assertThat(causes(CLIENT_2_10, "1:0:-1 a 0 T", "1:0:-1 a 0 T")).containsExactly(RESENT);
    }

    @Test
    void pulsarMissesOnlyTheConflictOfABatchsLastMessage() {
        assertThat(causes(CLIENT_2_10, "1:0:-1:0 a 0 T", "1:0:-1:1 a 1 U", "1:0:-1:1 a 2 U"))
                .containsExactly(LAST_OF_BATCH);
        assertThat(causes(CLIENT_2_10, "1:0:-1:0 a 0 T", "1:0:-1:0 a 1 T", "1:0:-1:1 a 2 U"))
                .containsExactly(UNKNOWN);
    }

    @Test
    void aMessageThatComesAgainAfterItsCommitIsNotExcused() {
        assertThat(causes(CLIENT_2_10, "1:0:-1:0 a 0 T", "1:0:-1:1 a 1 T", "1:0:-1:1 a 2 U"))
                .containsExactly(UNKNOWN);
    }

    @Test
    void flinksSourceMayGoBackOnlyWithinARun() {
        assertThat(causes(FLINK, "1:0:-1 a 0 T", "1:1:-1 a 1 T", "1:0:-1 a 2 U", "1:1:-1 b 0 V"))
                .containsExactly(SOURCE_RECONNECTED);
        assertThat(causes(FLINK, "1:0:-1 a 0 T", "1:1:-1 a 1 T", "1:0:-1 b 0 U", "1:1:-1 b 1 U"))
                .containsExactly(UNKNOWN);
    }

    /** Takes results, each followed by its transaction. */
    private static Set<Duplicates.Cause> causes(RealApplication application, String... lines) {
        List<Result> results = new ArrayList<>();
        for (String line : lines) {
            results.add(Result.parse(line, line.substring(line.length() - 1), results.size()));
        }
        Set<MessageKey> inputs = results.stream().map(Result::input).collect(Collectors.toSet());
        return Duplicates.of(application, inputs, results).keySet();
    }
}
