package io.ackrecovery.lines.skips;

import static io.ackrecovery.lines.fixtures.LogsOnLostDisks.TAIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LogsOnLostDisks;
import io.ackrecovery.lines.fixtures.LogsOnLostDisks.Log;
import io.ackrecovery.lines.fixtures.LostDisks;
import io.ackrecovery.lines.fixtures.LostDisks.Loss;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What one skip passes over when bookies have lost their disks, and what it means at later loads. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoredSkipsIT {

    private static final int LARGE = Integer.getInteger("ackrecovery.it.entries", 4_001);
    private static final Loss GONE = new Loss(3, 2, 2, false);
    private static final Loss WIPED = new Loss(3, 2, 2, true);

    private static final List<Log> AUTOMATIC = new ArrayList<>();
    private static final List<Log> STRIPED = new ArrayList<>();
    private static final List<Log> STRIPED_TOPICS = new ArrayList<>();
    private static final List<Log> STRIPED_COORDINATORS = new ArrayList<>();
    private static final List<Log> OLD_SUBSCRIPTIONS = new ArrayList<>();
    private static final List<Log> OLD_TOPICS = new ArrayList<>();
    private static final List<Log> OLD_COORDINATORS = new ArrayList<>();
    private static final Map<Log, JsonNode> PREVIEWS = new HashMap<>();

    @AutoClose
    private static LostDisks disks;

    private static LogsOnLostDisks logs;
    private static PulsarService service;
    private static TransactionClient client;
    private static PulsarAdmin admin;
    private static Coordinators coordinators;

    @BeforeAll
    static void start() throws Exception {
        disks = new LostDisks();
        logs = new LogsOnLostDisks(disks);
        for (Loss loss : List.of(WIPED, new Loss(3, 2, 3, true))) {
            // Its own namespace keeps it from being loaded, skipped and trimmed during another test.
            AUTOMATIC.add(logs.subscription(loss + "/automatic", loss, LARGE, false));
        }
        for (Loss loss : List.of(GONE, WIPED)) {
            STRIPED.add(logs.subscription("default/striped", loss, 4_001, true));
            STRIPED_TOPICS.add(logs.topic("default/striped-topic", loss, 300));
            STRIPED_COORDINATORS.add(logs.coordinator("default/striped-results", loss, 30));
            OLD_SUBSCRIPTIONS.add(logs.skippedWhole(logs.subscription("default/old", loss, 4_001, false)));
        }
        for (Loss loss : Loss.all().toList()) {
            OLD_SUBSCRIPTIONS.add(logs.skippedWhole(logs.subscription("default/old-tail", loss, 10, true)));
            OLD_TOPICS.add(logs.skippedWhole(logs.topic("default/old-topic", loss, 10)));
            OLD_COORDINATORS.add(logs.skippedWhole(logs.coordinator("default/old-results", loss, 3)));
        }
        logs.lose();
        service = disks.cluster().start(BrokerCluster.OURS, conf -> {
            LostDisks.configure(conf);
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "300ms");
        });
        admin = service.getAdminClient();
        admin.lookups().lookupPartitionedTopic(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.toString());
        coordinators = Coordinators.of(service);
        // No client connects before all coordinators are loaded.
        for (Log log : STRIPED_COORDINATORS) {
            coordinators.connect(idOf(log));
            PREVIEWS.put(log, recovery(log).awaitPreview());
            recovery(log).skipAll();
        }
        client = new TransactionClient(service, Pause.TIMEOUT);
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        service.close();
    }

    /** After the skips by hand, because the setting also applies to their subscriptions. */
    @ParameterizedTest
    @Order(Order.DEFAULT + 1)
    @FieldSource("AUTOMATIC")
    void theAutomaticSkipPassesAStripedLedgerAsOneGap(Log log) throws Exception {
        service.getConfiguration().setAutoSkipNonRecoverableData(true);
        try {
            assertThat(delivered(log)).isEqualTo(withoutCopy(log));
        } finally {
            service.getConfiguration().setAutoSkipNonRecoverableData(false);
        }
        assertOneGap(log, withoutCopy(log).size());
    }

    @ParameterizedTest
    @FieldSource("STRIPED")
    void oneSkipPassesExactlyTheEntriesWithoutACopy(Log log) throws Exception {
        List<Integer> lost = withoutCopy(log);
        admin.topics().getStats(log.topic());
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(recovery(log).preview().get("notes").toString())
                                .contains((log.entries() + TAIL - lost.size() - lost.get(0)) + " after it")
                                .doesNotContain("incomplete"));

        assertThat(recovery(log).skipAll()).containsOnly(lost.size());

        assertThat(delivered(log)).isEqualTo(lost);
        admin.topics().unload(log.topic());
        assertThat(delivered(log)).isEqualTo(lost);
        assertOneGap(log, lost.size());
    }

    @ParameterizedTest
    @FieldSource("STRIPED_TOPICS")
    void aTopicHidesOnlyTheEntriesWithoutACopy(Log log) throws Exception {
        List<Integer> lost = withoutCopy(log);
        admin.topics().getStats(log.topic());
        assertThat(recovery(log).skipAll()).containsOnly(lost.size());
        admin.topics().unload(log.topic());
        TransactionBuffer buffer = ((PersistentTopic)
                        service.getBrokerService().getOrCreateTopic(log.topic()).get())
                .getTransactionBuffer();
        buffer.checkIfTBRecoverCompletely().get();

        assertOneGap(log, lost.size());
        assertThat(IntStream.range(0, log.entries())
                        .filter(entry -> buffer.isTxnAborted(
                                logs.openIn(log).get(0), PositionFactory.create(log.ledger(), entry))))
                .containsExactlyElementsOf(lost);
    }

    @ParameterizedTest
    @FieldSource("STRIPED_COORDINATORS")
    void aCoordinatorKeepsTheRecordsWithACopy(Log log) throws Exception {
        List<Integer> lost = withoutCopy(log);
        reload(log);

        assertThat(PREVIEWS.get(log).at("/gap/entries").asInt()).isEqualTo(lost.size());
        assertThat(PREVIEWS.get(log).get("transactions"))
                .isNotEmpty()
                .hasSameSizeAs(recovery(log).get().get("inDoubt"));
        assertOneGap(log, lost.size());
        assertThat(coordinators.unfinished(idOf(log)).stream()
                        .filter(number -> number < log.entries())
                        .map(Long::intValue))
                .hasSize(log.entries() - lost.size())
                .doesNotContainAnyElementsOf(lost);
    }

    @ParameterizedTest
    @FieldSource("OLD_SUBSCRIPTIONS")
    void theSkipOfAWholeLedgerPassesAllOfIt(Log log) throws Exception {
        int entries = (int) metadata(log).getLastEntryId() + 1;

        assertThat(delivered(log)).isEqualTo(IntStream.range(0, entries).boxed().toList());
        assertOneGap(log, entries);
    }

    @ParameterizedTest
    @FieldSource("OLD_TOPICS")
    void theSkipOfAWholeLedgerHidesNoMessageWithACopy(Log log) throws Exception {
        admin.topics().getStats(log.topic());
        recovery(log).awaitRecovered();
        client.end(logs.openIn(log).get(0), true);

        assertThat(logs.tailOf(log, client, admin)).containsExactly(0, 1, 2, 3, 4);
    }

    @ParameterizedTest
    @FieldSource("OLD_COORDINATORS")
    void aTransactionThatASkipHasPassedStaysCommitted(Log log) throws Exception {
        assertThat(coordinators.unfinished(idOf(log))).isEmpty();
        commit(log);
        reload(log);

        assertThat(coordinators.unfinished(idOf(log))).isEmpty();
        assertThat(delivered(log)).containsExactly(0);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aStoredCommitWinsWhenTheRecordsReturn() throws Exception {
        List<Log> returning =
                OLD_COORDINATORS.stream().filter(log -> !log.loss().isWiped()).toList();
        for (Log log : returning) {
            commit(log);
        }
        recordAbort(returning.get(0));
        disks.startGone();
        for (Log log : returning) {
            Pause.until(() -> {
                reload(log);
                return recovery(log).awaitRecovered().get("gaps").isEmpty();
            });
        }
        logs.awaitTimeouts(client, admin);

        for (Log log : returning) {
            TxnID committed = logs.openIn(log).get(0);
            assertThat(delivered(log)).containsExactly(0);
            assertThatThrownBy(() -> client.end(committed, false)).hasMessageContaining("An operator has committed");
            assertThat(recovery(log).get().get("inDoubt"))
                    .extracting(JsonNode::asText)
                    .containsExactly(committed.toString());

            commit(log);
            reload(log);
            assertThat(coordinators.unfinished(idOf(log))).doesNotContain(committed.getLeastSigBits());
            assertThat(delivered(log)).containsExactly(0);
        }
    }

    /** As if the transaction had timed out during the loss, and its abort had reached no topic. */
    private static void recordAbort(Log log) throws Exception {
        TxnID id = logs.openIn(log).get(0);
        long highest = coordinators.begin(idOf(log)).getLeastSigBits();
        coordinators
                .managedLedger(idOf(log))
                .addEntry(new TransactionMetadataEntry()
                        .setTxnidMostBits(id.getMostSigBits())
                        .setTxnidLeastBits(id.getLeastSigBits())
                        .setMetadataOp(TransactionMetadataEntry.TransactionMetadataOp.UPDATE)
                        .setExpectedStatus(TxnStatus.OPEN)
                        .setNewStatus(TxnStatus.ABORTING)
                        .setMaxLocalTxnId(highest)
                        .toByteArray());
    }

    private static void commit(Log log) throws Exception {
        admin.topics().getStats(log.topic());
        logs.commitAcceptingLoss(api(), log);
    }

    private static void reload(Log coordinator) throws Exception {
        coordinators.unload(idOf(coordinator));
        coordinators.loadEventually(idOf(coordinator));
    }

    private static long idOf(Log coordinator) {
        return logs.openIn(coordinator).get(0).getMostSigBits();
    }

    private static void assertOneGap(Log log, int entries) {
        JsonNode status = recovery(log).awaitRecovered();
        assertThat(status.get("gaps"))
                .extracting(gap -> gap.get("entries").asInt())
                .containsExactly(entries);
        assertThat(status.get("attempts").asInt()).isLessThanOrEqualTo(10);
    }

    private static List<Integer> withoutCopy(Log log) throws Exception {
        LedgerMetadata ledger = metadata(log);
        List<String> lost = disks.lostIds();
        return IntStream.rangeClosed(0, (int) ledger.getLastEntryId())
                .filter(entry -> LedgerDamage.copiesOf(ledger, entry).allMatch(lost::contains))
                .boxed()
                .toList();
    }

    private static LedgerMetadata metadata(Log log) throws Exception {
        return service.getBookKeeperClient().getLedgerMetadata(log.ledger()).get();
    }

    private static List<Integer> delivered(Log log) throws Exception {
        // A shared consumer gets at most 50,000 unacknowledged messages.
        return logs.delivered(client, client.subscribe(log.topic(), SubscriptionType.Exclusive));
    }

    private static RecoveryResource recovery(Log log) {
        return new RecoveryResource(api(), log.recovery());
    }

    private static String api() {
        return service.getWebServiceAddress() + "/admin/v3/ack-recovery";
    }
}
