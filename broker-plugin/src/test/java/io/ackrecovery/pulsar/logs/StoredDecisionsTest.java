package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.hanging.Decision;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.apache.pulsar.metadata.api.Stat;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // MetadataStore.close() declares Exception.
class StoredDecisionsTest {

    @Test
    void keepsTheFirstDecisionAndALimitedNumber() throws Exception {
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:local", MetadataStoreConfig.builder().build())) {
            StoredDecisions decisions = new StoredDecisions(store, 4);
            TxnID first = new TxnID(0, 0);
            assertThat(decisions.get(first).join()).isEmpty();
            assertThat(decisions.putIfAbsent(first, Decision.COMMIT).join()).isEqualTo(Decision.COMMIT);
            assertThat(decisions.putIfAbsent(first, Decision.ABORT).join()).isEqualTo(Decision.COMMIT);

            for (int number = 1; number < 10; number++) {
                decisions.putIfAbsent(new TxnID(0, number), Decision.ABORT).join();
            }

            assertThat(decisions.get(first).join()).isEmpty();
            assertThat(decisions.get(new TxnID(0, 9)).join()).contains(Decision.ABORT);
        }
    }

    @Test
    void withoutTimestampsTheLowerNumbersOfEachCoordinatorAreOlder() {
        List<Stat> all = Stream.of("0-10", "0-9", "1-5000", "1-600")
                .map(name -> new Stat(name, 0, 0, 0, false, false))
                .toList();

        assertThat(StoredDecisions.olderHalf(all)).extracting(Stat::getPath).containsExactlyInAnyOrder("0-9", "1-600");
    }
}
