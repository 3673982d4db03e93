package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.KnownDefects.Defect;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownDefectsTest {

    private final KnownDefects defects = new KnownDefects(List.of(), 0);

    @Test
    void aDefectThatThePluginAvoidsIsNoExcuseForIt() {
        defects.read("""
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
        defects.read("""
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

    private Optional<Defect> causeOf(Rule rule, String subscription, String transaction) {
        return defects.causeOf(new Violation(rule, "persistent://public/default/" + subscription, "", transaction));
    }
}
