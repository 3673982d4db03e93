package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.KnownDefects.Defect;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownDefectsTest {

    private final KnownDefects defects = new KnownDefects(List.of(), 0);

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
                ERROR ManagedCursorImpl [public/default/persistent/in-0] Error opening metadata ledger 6 for cursor single: Error while recovering ledger
                ERROR ManagedCursorImpl Error opening metadata ledger {cursor=single, ledgerId=7, managedLedger=public/default/persistent/in-1}
                WARN ManagedCursorImpl [public/default/persistent/in-2] Error opening metadata ledger 8 for cursor single: Error while using ZooKeeper
                """.lines());

        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", null)).contains(Defect.CURSOR_REWOUND);
        assertThat(causeOf(Rule.ACKNOWLEDGED_TWICE, "in-1/single", null)).contains(Defect.CURSOR_REWOUND);
        assertThat(causeOf(Rule.LOST, "in-0/single", null)).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/cumulative", null)).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-2/single", null)).isEmpty();
    }

    @Test
    void aFormerOwnerExplainsOnlyWhatItHasDelivered() {
        defects.read("broker-1", """
                23:59:00.000 INFO ManagedLedgerFactoryImpl [public/default/persistent/in-0] Successfully initialize managed ledger
                23:59:01.000 INFO ServerCnx [/10.99.0.8:1] Created subscription on topic persistent://public/default/in-0 / single
                00:00:10.000 INFO ServerCnx [/10.99.0.8:2] Created subscription on topic persistent://public/default/in-0 / single
                """.lines());
        defects.read("broker-2", """
                23:59:30.000 INFO ManagedLedgerFactoryImpl Successfully initialize managed ledger {cost=7, managedLedger=public/default/persistent/in-0}
                00:00:12.000 INFO ServerCnx Created subscription on topic {subscription=single, topic=persistent://public/default/in-0}
                """.lines());

        assertThat(causeOfRedelivery("in-0/single", "2026-01-02T00:00:11")).contains(Defect.FORMER_OWNER);
        assertThat(causeOfRedelivery("in-0/single", "2026-01-01T23:59:40"))
                .as("accepted by the owner")
                .isEmpty();
        assertThat(causeOfRedelivery("in-0/single", "2026-01-02T00:00:13"))
                .as("from the new owner")
                .isEmpty();
        assertThat(causeOfRedelivery("in-0/cumulative", "2026-01-02T00:00:11")).isEmpty();
        assertThat(causeOf(Rule.DELIVERED_AGAIN, "in-0/single", null))
                .as("at the end")
                .isEmpty();
        assertThat(causeOf(Rule.ACKNOWLEDGED_TWICE, "in-0/single", null)).isEmpty();
    }

    private Optional<Defect> causeOfRedelivery(String subscription, String time) {
        long at = LocalDateTime.parse(time)
                .atZone(ZoneId.systemDefault())
                .toInstant()
                .toEpochMilli();
        return defects.causeOf(
                new Violation(Rule.DELIVERED_AGAIN, "persistent://public/default/" + subscription, "", null, at));
    }

    private Optional<Defect> causeOf(Rule rule, String subscription, String transaction) {
        return defects.causeOf(new Violation(rule, "persistent://public/default/" + subscription, "", transaction));
    }
}
