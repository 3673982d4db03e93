package io.ackrecovery.admin.recoveries;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.Description;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the responses with openapi.json. */
class ViewsTest {
    @Test
    void everyFieldIsDescribed() {
        Map.of(
                        "Recovery", RecoveryView.class,
                        "Retried", RecoveryRequests.RetriedView.class,
                        "Refused", RecoveryRequests.RefusedView.class,
                        "Gap", RecoveryView.GapView.class,
                        "HistoryEvent", HistoryRecord.class,
                        "Preview", PreviewView.class,
                        "Affected", PreviewView.AffectedView.class,
                        "Summary", SummaryView.class,
                        "Cluster", ClusterRequests.ClusterView.class,
                        "Node", ClusterRequests.NodeView.class)
                .forEach(Description::assertHasFieldsOf);
        assertThat(HistoryView.EventView.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .isSubsetOf(Description.fields("HistoryEvent"));
        Description.assertHasFieldsOf("HistoryAccount", Account.class);
        assertThat(Description.fields("Page"))
                .containsAll(Description.fields("Summary"))
                .contains("recoveries", "next", "unresponsive");
    }

    @Test
    void everyPhaseIsDescribed() {
        assertThat(Description.ROOT.at("/components/schemas/Recovery/properties/phase/enum"))
                .extracting(JsonNode::asText)
                .containsExactly(
                        Stream.of(RecoveryPhase.values()).map(TermNames::of).toArray(String[]::new));
    }

    @Test
    void theCommandsOfANodeThatDoesNotNameThemStayUnknown() {
        RecoveryView old = Json.read("{\"id\": \"a\", \"phase\": \"stopped\", \"skippable\": true}", RecoveryView.class)
                .orElseThrow();

        assertThat(Json.text(old.withNode("h:1"))).doesNotContain("canRetry", "canSkip");
    }

    @ParameterizedTest
    @CsvSource({"RECOVERED, , 304", "RECOVERING, , 904", "RECOVERED, LogFenced, 904"})
    void onlyACompleteReplayHasNothingLeftToApply(RecoveryPhase phase, String cause, long expected) {
        RecoveryStatus status = new RecoveryStatus(
                "a", phase, 1, new Progress(304, 304, 904), List.of(), cause, null, null, false, false);

        assertThat(RecoveryView.brief(status, SubscriptionNames.NONE).progress().expected())
                .isEqualTo(expected);
    }
}
