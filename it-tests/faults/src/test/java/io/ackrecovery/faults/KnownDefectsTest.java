package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.faults.KnownDefects.Defect;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownDefectsTest {

    private static final String EARLY = "(1,1)";
    private static final String LATE = "(1,2)";

    private final KnownDefects defects =
            new KnownDefects(List.of(commit(EARLY, "2026-01-01T12:00:00Z"), commit(LATE, "2026-01-01T12:00:20Z")), 0);

    @Test
    void aDefectThatThePluginAvoidsIsNoExcuseForIt() {
        defects.read("broker-1", """
                WARN PendingAckHandleImpl Transaction pending ack handle low water mark success {txnId=(0,1)}
                INFO BrokerSupervision Ack Recovery is active
                WARN PendingAckHandleImpl Transaction pending ack handle low water mark success {txnId=(0,2)}
                INFO PulsarService Starting Pulsar Broker service
                ERROR TransactionMetadataStoreService End transaction fail! TxnId : (0,3), TxnAction : 1
                Cannot invoke "getKey()" because "this.cumulativeAckOfTransaction" is null
                """.lines());

        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", "(0,1)")).contains(Defect.COMMIT_NOT_SENT);
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", "(0,2)")).isEmpty();
        assertThat(causeOf(Rule.ENDLESS_TRANSACTION, "in-0/single", "(0,3)")).contains(Defect.ABORT_NOT_REPEATED);
    }

    @Test
    void aRewoundCursorExplainsOnlyRedeliveriesOfItsSubscription() {
        defects.read("broker-1", """
                2026-01-01T12:00:10.000Z ERROR ManagedCursorImpl [public/default/persistent/in-0] Error opening metadata ledger 6 for cursor single: Error while recovering ledger
                2026-01-01T12:00:10.000Z ERROR ManagedCursorImpl Error opening metadata ledger {cursor=single, ledgerId=7, managedLedger=public/default/persistent/in-1}
                2026-01-01T12:00:10.000Z WARN ManagedCursorImpl [public/default/persistent/in-2] Error opening metadata ledger 8 for cursor single: Error while using ZooKeeper
                """.lines());

        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", EARLY)).contains(Defect.CURSOR_REWOUND);
        assertThat(causeOf(Rule.ACKNOWLEDGED_TWICE, "in-1/single", EARLY)).contains(Defect.CURSOR_REWOUND);
        assertThat(causeOf(Rule.LOST, "in-0/single", EARLY)).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/cumulative", EARLY)).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-2/single", EARLY)).isEmpty();
    }

    @Test
    void aRewoundCursorExplainsOnlyLaterRedeliveriesOfEarlierCommits() {
        defects.read("broker-1", """
                2026-01-01T13:00:10.000+01:00 ERROR ManagedCursorImpl [public/default/persistent/in-0] Error opening metadata ledger 6 for cursor single
                """.lines());

        assertThat(causeOfRedelivery("in-0/single", "2026-01-01T12:00:11Z")).contains(Defect.CURSOR_REWOUND);
        assertThat(causeOfRedelivery("in-0/single", "2026-01-01T12:00:09Z")).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", LATE)).isEmpty();
        assertThat(causeOf(Rule.ACKNOWLEDGED_TWICE, "in-0/single", LATE)).isEmpty();
    }

    @Test
    void aFormerOwnerExplainsOnlyWhatItHasDelivered() {
        defects.read("broker-1", """
                2026-01-01T23:59:00.000Z INFO ManagedLedgerFactoryImpl [public/default/persistent/in-0] Successfully initialize managed ledger
                2026-01-01T23:59:01.000Z INFO ServerCnx [/10.99.0.8:1] Created subscription on topic persistent://public/default/in-0 / single
                2026-01-02T00:00:10.000Z INFO ServerCnx [/10.99.0.8:2] Created subscription on topic persistent://public/default/in-0 / single
                """.lines());
        defects.read("broker-2", """
                2026-01-01T23:59:30.000Z INFO ManagedLedgerFactoryImpl Successfully initialize managed ledger {cost=7, managedLedger=public/default/persistent/in-0}
                2026-01-02T00:00:12.000Z INFO ServerCnx Created subscription on topic {subscription=single, topic=persistent://public/default/in-0}
                """.lines());

        assertThat(causeOfRedelivery("in-0/single", "2026-01-02T00:00:11Z")).contains(Defect.FORMER_OWNER);
        assertThat(causeOfRedelivery("in-0/single", "2026-01-01T23:59:40Z"))
                .as("accepted by the owner")
                .isEmpty();
        assertThat(causeOfRedelivery("in-0/single", "2026-01-02T00:00:13Z"))
                .as("from the new owner")
                .isEmpty();
        assertThat(causeOfRedelivery("in-0/cumulative", "2026-01-02T00:00:11Z")).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", null))
                .as("at the end")
                .isEmpty();
        assertThat(causeOf(Rule.ACKNOWLEDGED_TWICE, "in-0/single", null)).isEmpty();
    }

    @Test
    void anUncountedEntryExplainsOnlyTheLossOfTheNextEntry() {
        KnownDefects uncounted = new KnownDefects(
                List.of(
                        event(What.RECEIVED, "single", "10:5:0"),
                        event(What.RECEIVED, "single", "20:5:0"),
                        event(What.SENT, "in-0", "30:5:0"),
                        event(What.RECEIVED, "single", "30:5:0"),
                        event(What.RECEIVED, "single", "40:5:0")),
                0);
        uncounted.read("broker-1", """
                ERROR LedgerHandle Closing ledger 10 due to ZKException: Error while using ZooKeeper
                ERROR LedgerHandle Closing ledger due to error {ledgerId=20, managedLedger=public/default/persistent/in-0, rc=ZKException: Error while using ZooKeeper}
                ERROR LedgerHandle Closing ledger 30 due to ZKException: Error while using ZooKeeper
                ERROR LedgerHandle Closing ledger 40 due to LedgerFencedException: Ledger has been fenced off
                """.lines());

        assertThat(uncounted.causeOf(lost("single", "20:0:12"))).contains(Defect.UNCOUNTED_ENTRY);
        assertThat(uncounted.causeOf(lost("single", "30:0:0"))).contains(Defect.UNCOUNTED_ENTRY);
        assertThat(uncounted.causeOf(lost("single", "20:1:0")))
                .as("a later entry")
                .isEmpty();
        assertThat(uncounted.causeOf(lost("other", "20:0:0")))
                .as("another subscription")
                .isEmpty();
        assertThat(uncounted.causeOf(lost("single", "40:0:0")))
                .as("after a confirmed entry")
                .isEmpty();
        assertThat(uncounted.causeOf(lost("single", "50:0:0")))
                .as("after a takeover")
                .isEmpty();
    }

    private static Event event(What what, String where, String message) {
        return new Event(0, what, where, MessageKey.parse(message), null, null, 0);
    }

    private static Violation lost(String where, String message) {
        return new Violation(Rule.LOST, where, "", null, null, MessageKey.parse(message));
    }

    private static Event commit(String transaction, String time) {
        return new Event(Instant.parse(time).toEpochMilli(), What.COMMITTING, null, null, null, transaction, 0);
    }

    private Optional<Defect> causeOfRedelivery(String subscription, String time) {
        long at = Instant.parse(time).toEpochMilli();
        String where = "persistent://public/default/" + subscription;
        Event received = new Event(at, What.RECEIVED, where, new MessageKey(1, 0, 0), null, null, 0);
        return defects.causeOf(new Violation(Rule.DELIVERED_AGAIN, where, "", EARLY, received, null));
    }

    private Optional<Defect> causeOf(Rule rule, String subscription, String transaction) {
        return defects.causeOf(new Violation(rule, "persistent://public/default/" + subscription, "", transaction));
    }
}
