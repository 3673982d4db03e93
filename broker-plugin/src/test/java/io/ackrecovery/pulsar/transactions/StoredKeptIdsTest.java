package io.ackrecovery.pulsar.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import java.util.BitSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoredKeptIdsTest {

    private static final int NUMBERS = 100;

    @AutoClose
    private final MetadataStore store = MetadataStoreFactory.create(
            "memory:" + UUID.randomUUID(), MetadataStoreConfig.builder().build());

    StoredKeptIdsTest() throws MetadataStoreException {}

    @Test
    void keepsExactlyTheNumbersOfNewGapsAndOfJumps() {
        SplittableRandom random = new SplittableRandom(1);
        for (int coordinator = 0; coordinator < 50; coordinator++) {
            StoredKeptIds stored = new StoredKeptIds(store, coordinator);
            BitSet expected = new BitSet();
            long lastGap = 0;
            for (int step = 0; step < 8; step++) {
                int from = random.nextInt(-1, NUMBERS - 10);
                if (random.nextInt(4) == 0) {
                    long ledger = random.nextLong(1, 5);
                    stored.update(kept -> kept.withGap(new LogPosition(ledger, 0), from))
                            .join();
                    expected.set(0, ledger > lastGap ? from + 1 : 0);
                    lastGap = Math.max(lastGap, ledger);
                } else {
                    int to = from + random.nextInt(10);
                    stored.update(kept -> kept.withJump(new TransactionCounter(from), new TransactionCounter(to)))
                            .join();
                    expected.set(from + 1, to + 1);
                }

                KeptIds read = stored.read().join();
                assertThat(IntStream.range(-1, NUMBERS).filter(read::contains).toArray())
                        .as("coordinator %d, step %d", coordinator, step)
                        .isEqualTo(expected.stream().toArray());
            }
        }
    }

    @Test
    void aLaterFormatIsNeitherReadNorReplaced() {
        byte[] later = "2 1:0 0-5".getBytes(UTF_8);
        store.put(KeptIds.pathOf(7), later, Optional.empty()).join();
        StoredKeptIds stored = new StoredKeptIds(store, 7);

        assertThatThrownBy(stored.read()::join).hasMessageContaining("cannot use /ack-recovery/kept-open/7");
        assertThatThrownBy(stored.update(kept -> kept)::join).hasMessageContaining("not in format 1");
        assertThat(store.get(KeptIds.pathOf(7)).join().orElseThrow().getValue()).isEqualTo(later);
    }
}
