package io.ackrecovery.log.internal.loss;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsedLedgerTest {

    @AutoClose
    private final MetadataStore store = MetadataStoreFactory.create(
            "memory:" + UUID.randomUUID(), MetadataStoreConfig.builder().build());

    UsedLedgerTest() throws MetadataStoreException {}

    /** Each writer is an owner that has seen no stored ledger, so its write can be a late one. */
    @Test
    void eachCoordinatorKeepsItsNewestLedger() {
        SplittableRandom random = new SplittableRandom(1);
        Map<Integer, Long> newest = new HashMap<>();
        for (int step = 0; step < 500; step++) {
            int coordinator = random.nextInt(40);
            long ledger = random.nextLong(1L << random.nextInt(63));

            of(coordinator).replaceBy(ledger).join();

            assertThat(read(coordinator)).containsExactly(newest.merge(coordinator, ledger, Math::max));
        }
    }

    @Test
    void aHigherLedgerOfADeletedPulsarClusterIsReplaced() {
        put("900");
        UsedLedger owner = of(7);
        owner.read().join();

        owner.replaceBy(5).join();

        assertThat(read(7)).containsExactly(5L);
    }

    @Test
    void clearingKeepsWhatWasWrittenAfterTheRead() {
        put("900");
        UsedLedger owner = of(7);
        owner.read().join();
        owner.replaceBy(900).join();

        owner.clear().join();
        assertThat(owner.read().join()).containsExactly(900L);

        owner.clear().join();
        assertThat(read(7)).isEmpty();
    }

    @Test
    void theStoredNumberAppliesOnlyToItsCoordinator() {
        put("52");
        UsedLedger ofTopic = new UsedLedger(store, "shop/live/persistent/orders_7");

        assertThat(read(7)).containsExactly(52L);
        assertThat(read(17)).isEmpty();
        assertThat(ofTopic.read().join()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "5 2", "9223372036854775808"})
    void aMalformedNodeCountsAsNoneAndIsReplaced(String text) {
        put(text);
        assertThat(read(7)).isEmpty();

        of(7).replaceBy(0).join();

        assertThat(read(7)).containsExactly(0L);
    }

    private UsedLedger of(int coordinator) {
        return new UsedLedger(store, LogKind.logOfCoordinator(coordinator));
    }

    private Set<Long> read(int coordinator) {
        return of(coordinator).read().join();
    }

    private void put(String text) {
        store.put("/ack-recovery/used-ledgers/7", text.getBytes(UTF_8), Optional.empty())
                .join();
    }
}
