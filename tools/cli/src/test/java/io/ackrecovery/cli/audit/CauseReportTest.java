package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.bookkeeper.client.BKException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CauseReportTest {
    private static final LogKind KIND = LogKind.PENDING_ACKS;
    private static final String RESTORE = "Restore access to the bookies";
    private final LogUnavailable unexplained =
            new LogUnavailable("cannot read", new IOException("wrapper", new IOException("Too many open files")));

    @Test
    void withoutASignOfABookieTheCauseIsNotKnown() {
        CauseReport cause = CauseReport.of(unexplained, KIND);

        assertThat(cause.remedy()).startsWith("The cause is not known").doesNotContain(RESTORE);
        assertThat(cause.message()).endsWith("Too many open files");
    }

    @ParameterizedTest
    @ValueSource(ints = {BKException.Code.BookieHandleNotAvailableException, BKException.Code.TimeoutException})
    void theFailureCanShowASilentBookie(int code) {
        assertThat(CauseReport.of(new LogUnavailable("cannot read", BKException.create(code)), KIND)
                        .remedy())
                .startsWith(RESTORE);
    }

    @Test
    void theListingCanShowABookieThatIsDown() {
        assertThat(OfflineAdvice.steps(unexplained, KIND, true).get(0)).startsWith(RESTORE);
    }

    @Test
    void theAnswersOfTheBookiesDecide() {
        assertThat(remedy(Reply.INTACT)).isEqualTo(OfflineAdvice.UNKNOWN_CAUSE);
        assertThat(remedy(Reply.NO_ENTRY)).startsWith(OfflineAdvice.UNKNOWN_CAUSE);
        assertThat(remedy(Reply.NONE)).startsWith(RESTORE);
        assertThat(remedy(Reply.DISCONNECTED)).startsWith(RESTORE).contains("preview the repair");
        assertThat(remedy(Reply.READ_ERROR)).startsWith("A running bookie cannot read its copy");
    }

    @Test
    void theRemedyOfAnEarlierVersionIsOneStep() {
        assertThat(new CauseReport("LedgerLost", "gone", 5L, null, "restore it").steps())
                .containsExactly("restore it");
        assertThat(CauseReport.withoutKind("timeout").steps()).isEmpty();
    }

    private String remedy(Reply reply) {
        CopyFacts copies = new CopyFacts(7, new TreeMap<>(Map.of("bk1:3181", reply)));
        List<String> toRepair = copies.suspects();
        return OfflineAdvice.text(StorageExamination.steps(KIND, unexplained, copies, toRepair));
    }
}
