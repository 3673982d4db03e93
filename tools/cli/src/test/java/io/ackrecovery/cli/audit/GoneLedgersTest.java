package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.LogSurvey;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GoneLedgersTest {

    @Test
    void promisesOnlyTheReplayOfATopicWithAMissingLedger() {
        LedgerFacts gone = new LedgerFacts(
                1, 1, 1, LedgerFacts.State.GONE, new TreeMap<>(), 1, Optional.empty(), Optional.empty(), false);

        assertThat(new GoneLedgers(LogKind.TRANSACTION_BUFFER, new LogSurvey(List.of(gone), null, null)).whyItLoads())
                .startsWith("the topic does not load if deduplication")
                .contains("not examined", "the replay of transactions");
    }
}
