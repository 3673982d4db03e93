package io.ackrecovery.lines.skips;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.AuthAction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers give up data and stop. A broker that starts afterwards shows what they have done. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class HistoryIT {

    private static final String SKIPPED = SecuredBrokers.SECOND + "skipped";
    private static final String AUTOMATIC = SecuredBrokers.SECOND + "automatic";
    private static final String PAYMENTS = SecuredBrokers.SECOND + "payments";
    private static final String RECEIPTS = SecuredBrokers.FIRST + "receipts";
    private static final String KEY = "card-4711";
    private static final String TENANT = "tenant";
    private static final String ROOT = "/ack-recovery/history";

    private static SecuredBrokers brokers;
    private static RunningBroker later;
    private static OperatorShell shell;
    private static Instant began;
    private static String transaction;

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void giveUpAndRestart(@TempDir Path folder) throws Exception {
        began = Instant.now();
        brokers = new SecuredBrokers(folder, 1, HangingResource::configure);
        shell = new OperatorShell(folder, brokers.clientConf(Roles.ADMIN));
        skipInASubscription(brokers.second());
        skipAutomatically(brokers.second());
        skipInTheCoordinatorAndAbort(brokers.first(), brokers.second());
        for (String topic : List.of(SKIPPED, PAYMENTS)) {
            brokers.second()
                    .broker()
                    .getAdminClient()
                    .topics()
                    .grantPermission(topic, TENANT, Set.of(AuthAction.consume));
        }

        PulsarService first = brokers.first().broker();
        Pause.until(() -> events(first, Roles.ADMIN, "stored=true").size() == 4);
        for (String scope : List.of("", "scope=brokers")) {
            assertThat(events(first, Roles.ADMIN, scope))
                    .as("the events in memory stay, and no skip is shown twice")
                    .map(event -> event.path("event").asText())
                    .contains("stopped", "partial", "abort")
                    .filteredOn("skip"::equals)
                    .hasSize(3);
        }
        brokers.second().close();
        brokers.first().close();
        later = brokers.cluster().runWithoutClient(BrokerCluster.OURS, brokers::configure);
    }

    private static void skipInASubscription(RunningBroker owner) throws Exception {
        owner.writeDamagedLog(SKIPPED);
        owner.unload(SKIPPED);
        load(owner, SKIPPED, "stopped");
        skip(owner, SubscriptionLogs.name(SKIPPED));
        load(owner, SKIPPED, "recovered");
    }

    /** Each later load skips the approved gap again, which is no new loss. */
    private static void skipAutomatically(RunningBroker owner) throws Exception {
        owner.writeDamagedLog(AUTOMATIC);
        owner.broker().getConfiguration().setAutoSkipNonRecoverableData(true);
        for (String topic : List.of(AUTOMATIC, AUTOMATIC, SKIPPED)) {
            owner.unload(topic);
            load(owner, topic, "recovered");
        }
        owner.broker().getConfiguration().setAutoSkipNonRecoverableData(false);
    }

    private static void skipInTheCoordinatorAndAbort(RunningBroker first, RunningBroker second) throws Exception {
        Coordinators coordinators = Coordinators.of(first.broker());
        Transaction open = first.client().begin();
        transaction = open.getTxnID().toString();
        for (String topic : List.of(PAYMENTS, RECEIPTS)) {
            first.client().subscribe(topic).close();
            try (Producer<Integer> producer = first.client().producer(topic)) {
                producer.newMessage(open).key(KEY).value(1).send();
            }
        }
        coordinators.beginMany(0, 10);
        long lost = coordinators.managedLedger(0).getLastConfirmedEntry().getLedgerId();
        coordinators.beginMany(0, 15);
        coordinators.unload(0);
        first.broker().getBookKeeperClient().deleteLedger(lost);
        assertThat(coordinators.connect(0)).failsWithin(Pause.TIMEOUT);
        awaitPhase(first, Coordinators.log(0), "stopped");
        skip(first, Coordinators.log(0));
        coordinators.loadEventually(0);

        shell.paste(toolAt(second.broker()) + "end-transaction --transaction '" + transaction
                + "' --abort --search --accept-loss --yes");
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            later.close();
        } finally {
            brokers.close();
        }
    }

    @Test
    void theRouteShowsWhoHasGivenUpWhatAndWhen() throws Exception {
        List<JsonNode> events = events(later.broker(), Roles.ADMIN, "").stream()
                .filter(event -> event.has("account"))
                .toList();

        assertThat(events).map(event -> event.path("event").asText()).containsExactly("abort", "skip", "skip", "skip");
        assertThat(events)
                .allMatch(event -> Instant.parse(event.path("at").asText()).isAfter(began));
        JsonNode abort = events.get(0);
        assertThat(abort.path("by").asText()).startsWith(Roles.ADMIN + " at ");
        assertThat(abort.path("transaction").asText()).isEqualTo(transaction);
        assertThat(abort.at("/account/parts").findValuesAsText("topic")).containsExactlyInAnyOrder(PAYMENTS, RECEIPTS);
        assertThat(abort.at("/account/origin/topic").asText()).isEqualTo(PAYMENTS);
        assertThat(abort.at("/account/origin/producer").asText()).isNotEmpty();
        assertThat(events.get(1).path("id").asText()).isEqualTo(Coordinators.log(0));
        assertThat(events.get(1).at("/account/transactions").findValuesAsText("transaction"))
                .contains(transaction);
        assertThat(events.get(2).path("topic").asText()).isEqualTo(AUTOMATIC);
        assertThat(events.get(2).has("by")).isFalse();
        assertThat(events.get(3).path("topic").asText()).isEqualTo(SKIPPED);
        assertThat(events.get(3).path("by").asText()).startsWith(Roles.ADMIN + " at ");
        for (JsonNode skip : events.subList(1, 4)) {
            assertThat(skip.at("/account/gaps")).hasSize(1);
            assertThat(Instant.parse(skip.at("/account/gaps/0/to").asText())).isAfter(began);
        }
    }

    @Test
    void noKeyIsStored() throws Exception {
        var store = later.broker().getLocalMetadataStore();
        List<String> contents = new ArrayList<>();
        for (String name : store.getChildrenFromStore(ROOT).get()) {
            contents.add(
                    new String(store.get(ROOT + "/" + name).get().orElseThrow().getValue(), UTF_8));
        }

        assertThat(contents).anyMatch(text -> text.contains("sentAt")).noneMatch(text -> text.contains(KEY));
    }

    @Test
    void theCommandPrintsThemAndSaysWhatItCannotRead() throws Exception {
        String history = toolAt(later.broker()) + "history";
        String printed = shell.paste(history);
        assertThat(printed)
                .contains("abort of transaction " + transaction, "in doubt", "first message", "sent between")
                .contains("skip in sub on public/second/skipped", "skipped automatically", "by " + Roles.ADMIN);

        String newer = ROOT + "/9999999999999-skip-0000000000000000";
        var store = later.broker().getLocalMetadataStore();
        store.put(newer, "{\"format\": 2}".getBytes(UTF_8), Optional.empty()).get();
        try {
            assertThat(shell.pasteRefused(history + " --topic " + SKIPPED))
                    .contains("public/second/skipped", "The history is incomplete", newer)
                    .doesNotContain("public/second/automatic");
        } finally {
            store.delete(newer, Optional.empty()).get();
        }
    }

    @Test
    void aTenantSeesOnlyItsTopicsAndNoOperator() throws Exception {
        PulsarService asked = later.broker();

        assertThat(events(asked, TENANT, "topic=" + SKIPPED))
                .singleElement()
                .asString()
                .contains("\"skip\"", "\"gaps\":[{")
                .doesNotContain("\"by\"", Roles.ADMIN);
        assertThat(events(asked, TENANT, "topic=" + PAYMENTS))
                .singleElement()
                .asString()
                .contains(transaction, "sentAt")
                .doesNotContain("\"by\"", Roles.ADMIN, "receipts");
        for (String other : List.of("", "stored=true", "topic=" + AUTOMATIC, "namespace=pulsar/system")) {
            assertThat(brokers.get(asked, TENANT, "history?" + other).statusCode())
                    .as(other)
                    .isEqualTo(403);
        }
    }

    private static void load(RunningBroker owner, String topic, String phase) throws Exception {
        owner.broker().getAdminClient().topics().getSubscriptions(topic);
        awaitPhase(owner, SubscriptionLogs.name(topic), phase);
    }

    private static void awaitPhase(RunningBroker owner, String log, String phase) {
        Pause.until(() ->
                brokers.get(owner.broker(), Roles.ADMIN, recovery(log)).body().contains("\"phase\":\"" + phase));
    }

    private static void skip(RunningBroker owner, String log) throws Exception {
        JsonNode preview = json(brokers.get(owner.broker(), Roles.ADMIN, recovery(log) + "/preview"));
        String body = "{\"preview\": " + preview.get("preview") + "}";
        HttpResponse<String> answer = brokers.post(owner.broker(), Roles.ADMIN, recovery(log) + "/skip", body);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
    }

    private static String recovery(String log) {
        return "recoveries/" + URLEncoder.encode(log, UTF_8);
    }

    private static String toolAt(PulsarService asked) {
        return "pulsar-admin --admin-url " + asked.getWebServiceAddressTls() + " ack-recovery ";
    }

    private static List<JsonNode> events(PulsarService asked, String role, String query) throws Exception {
        List<JsonNode> events = new ArrayList<>();
        json(brokers.get(asked, role, "history?" + query)).path("events").forEach(events::add);
        return events;
    }

    private static JsonNode json(HttpResponse<String> answer) throws Exception {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }
}
