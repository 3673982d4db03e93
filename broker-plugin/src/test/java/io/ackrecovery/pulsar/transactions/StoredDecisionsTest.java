package io.ackrecovery.pulsar.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.store.internal.Decision;
import java.util.Optional;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // MetadataStore.close() declares Exception.
class StoredDecisionsTest {

    /** Like RocksDB and etcd, the store in memory creates no parent of a path. */
    @Test
    void theHighestNumberIsFoundInAStoreWithoutParents() throws Exception {
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:parents", MetadataStoreConfig.builder().build())) {
            StoredDecisions decisions = new StoredDecisions(store, 4);
            assertThat(decisions.highestOf(0).join()).isEqualTo(-1);

            decisions.putIfAbsent(new TxnID(0, 900), Decision.ABORT).join();

            assertThat(decisions.highestOf(0).join()).isEqualTo(900);
        }
    }

    /** A counter cannot jump beyond such a number, and would then not pass the lower ones either. */
    @Test
    void aNumberThatNoCounterReachesIsNotTheHighest() throws Exception {
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:highest", MetadataStoreConfig.builder().build())) {
            StoredDecisions decisions = new StoredDecisions(store, 4);
            decisions.putIfAbsent(new TxnID(0, 900), Decision.ABORT).join();
            decisions.putIfAbsent(new TxnID(0, Long.MAX_VALUE), Decision.ABORT).join();

            assertThat(decisions.highestOf(0).join()).isEqualTo(900);
        }
    }

    @Test
    void keepsEachDecisionAndRefusesMoreThanItsLimit() throws Exception {
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:local", MetadataStoreConfig.builder().build())) {
            StoredDecisions decisions = new StoredDecisions(store, 4);
            TxnID first = new TxnID(0, 0);
            assertThat(decisions.get(first).join()).isEmpty();
            assertThat(decisions.putIfAbsent(first, Decision.COMMIT).join()).isEqualTo(Decision.COMMIT);
            assertThat(decisions.putIfAbsent(first, Decision.ABORT).join()).isEqualTo(Decision.COMMIT);

            for (int number = 1; number < 4; number++) {
                decisions.putIfAbsent(new TxnID(0, number), Decision.ABORT).join();
            }

            TxnID further = new TxnID(0, 4);
            assertThatThrownBy(decisions.putIfAbsent(further, Decision.COMMIT)::join)
                    .hasMessageContaining("4 decisions in /ack-recovery/decisions");
            assertThat(decisions.putIfAbsent(first, Decision.ABORT).join()).isEqualTo(Decision.COMMIT);

            store.delete("/ack-recovery/decisions/0-1", Optional.empty()).join();
            assertThat(decisions.putIfAbsent(further, Decision.COMMIT).join()).isEqualTo(Decision.COMMIT);
        }
    }
}
