package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.Description;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.Settings;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.admin.TestRequests;
import io.ackrecovery.admin.hanging.AdvisedRuling;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.RulingView;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HangingApiTest {

    private static final String ABORT = "api/v1/transactions/(0,1)/abort";

    private final Api node = new Api(Settings.read(""), TestNode.of(new ScriptedRecoveries()), null);

    @Test
    void describesEveryField() {
        Description.assertHasFieldsOf("HangingReport", HangingReport.class);
        Description.assertHasFieldsOf("HangingTransaction", HangingReport.Hanging.class);
        Description.assertHasFieldsOf("CommandParts", HangingReport.CommandParts.class);
        Description.assertHasFieldsOf("NotKnownTransactions", HangingReport.NotKnown.class);
        Description.assertHasFieldsOf("Participant", Participant.class);
        Description.assertHasFieldsOf("EndPreview", EndPreview.class);
        assertThat(Description.fields("Ruling"))
                .containsExactlyInAnyOrderElementsOf(() -> Json.tree(new AdvisedRuling(
                                new RulingView(
                                        "undecided", null, "", null, false, null, null, List.of(), false, false, false),
                                null))
                        .fieldNames());
        Description.assertHasFieldsOf("Advice", AdvisedRuling.Advice.class);
        Description.assertHasFieldsOf("AdviceEnd", AdvisedRuling.End.class);
        Description.assertHasFieldsOf("RulingEnd", RulingView.End.class);
        Description.assertHasFieldsOf("SearchProgress", SearchProgress.class);
        Description.assertHasFieldsOf("EndCommand", EndCommand.class);
        Description.assertHasFieldsOf("EndReport", EndReport.class);
        Description.assertHasFieldsOf("EndRow", EndReport.Row.class);
        Description.assertHasFieldsOf("EndDetail", EndReport.Detail.class);
        Description.assertHasFieldsOf("EndChoice", EndReport.Choice.class);
    }

    @Test
    void aNodeSaysThatItDoesNotCheck() {
        assertThat(answer(TestRequests.get("api/v1/hanging", "")).body())
                .isEqualTo(HangingReport.withoutCheck("this node is not a broker"));
        assertThat(answer(TestRequests.post(ABORT, "{\"topics\": [\"a\"], \"giveUp\": true}"))
                        .text())
                .isEqualTo("404 only a broker serves this path");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " ",
                "{",
                "[]",
                "null",
                "{\"topics\": \"a\"}",
                "{\"topics\": [1]}",
                "{\"giveUp\": 1}",
                "{\"facts\": [1]}",
                "{\"messagesOnly\": 1}",
                "{\"unlisted\": [1]}",
                "{\"unlisted\": [{\"topic\": \"a\", \"subscription\": 1}]}",
                "{\"a\": 1}"
            })
    void refusesAMalformedBody(String body) {
        assertThat(answer(TestRequests.post(ABORT, body)).status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "{'transactions': '(0,1)'}",
                "{'transactions': [null]}",
                "{'transactions': ['(0,1)'], 'allDecided': true}",
                "{'transactions': ['(0,1)'], 'confirmed': true}",
                "{'transactions': ['(0,1)'], 'loadCoordinator': true}",
                "{'transactions': ['(0,1)'], 'decision': 'end'}",
                "{'allDecided': true, 'confirmed': 1}",
                "{'allDecided': true, 'confirmed': 'true'}",
                "{'allDecided': true, 'decision': 'abort'}",
                "{'allDecided': true, 'acceptLoss': true}",
                "{'allDecided': true, 'topics': ['a']}",
                "{'allDecided': true, 'yes': true}"
            })
    void refusesAMalformedCommandForAllBrokers(String body) {
        assertThat(answer(TestRequests.post("api/v1/ends", body.replace('\'', '"')))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aNodeEndsNothingOnBrokers() {
        assertThat(answer(TestRequests.post("api/v1/ends", "{\"allDecided\": true}"))
                        .text())
                .isEqualTo("404 only a broker serves this path");
    }

    private Answer answer(Request request) {
        return node.answer(request).toCompletableFuture().join();
    }
}
