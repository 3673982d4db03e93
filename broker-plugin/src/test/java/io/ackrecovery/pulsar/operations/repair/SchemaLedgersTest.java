package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ackrecovery.operations.bookies.SchemaLedgers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.service.schema.IndexEntry;
import org.apache.pulsar.broker.service.schema.SchemaLocator;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Compares with the broker's own classes for names and schemas, which is why this test is in the plug-in. */
class SchemaLedgersTest {

    private static final TopicName ORDERS = TopicName.get("shop/live/orders");
    private static final String LOG = ORDERS.getPersistenceNamingEncoding();
    private static final List<String> NAME_PARTS =
            List.of("a", "-partition-", "-partition-", "0", "1", "01", "-", "2147483647", "2147483648", " ", "ü", "%");

    private final SplittableRandom random = new SplittableRandom(1);

    @AutoClose
    private final MetadataStore store = MetadataStoreFactory.create(
            "memory:" + UUID.randomUUID(), MetadataStoreConfig.builder().build());

    SchemaLedgersTest() throws MetadataStoreException {}

    @Test
    void findsTheLedgersThatPulsarHasWritten() {
        for (int run = 0; run < 200; run++) {
            List<IndexEntry> versions = versions();
            put(ORDERS, locator(versions));

            assertThat(SchemaLedgers.of(store, LOG).join()).isEqualTo(ledgers(versions));
        }
    }

    @Test
    void leavesWhatPulsarWouldWriteForTheRemainingVersions() {
        for (int run = 0; run < 300; run++) {
            List<IndexEntry> versions = versions();
            List<IndexEntry> kept =
                    versions.stream().filter(version -> random.nextBoolean()).toList();
            List<Long> lost = new ArrayList<>(ledgers(versions));
            lost.removeAll(ledgers(kept));
            put(ORDERS, locator(versions));

            for (int repetition = 0; repetition < 2; repetition++) {
                SchemaLedgers.drop(store, LOG, lost).join();

                assertThat(stored()).as("run %d", run).isEqualTo(kept.isEmpty() ? null : locator(kept));
            }
        }
    }

    @Test
    void findsTheSchemaThatPulsarUsesForATopic() {
        for (int run = 0; run < 1_000; run++) {
            StringBuilder name = new StringBuilder("shop/live/t");
            random.ints(random.nextInt(5), 0, NAME_PARTS.size()).forEach(part -> name.append(NAME_PARTS.get(part)));
            TopicName topic = TopicName.get(name.toString());
            List<IndexEntry> versions = versions();
            put(topic, locator(versions));

            assertThat(SchemaLedgers.of(store, topic.getPersistenceNamingEncoding())
                            .join())
                    .as(topic.toString())
                    .isEqualTo(ledgers(versions));
        }
    }

    @Test
    void changesNothingInATruncatedLocatorThatLacksTheLostLedger() {
        for (int run = 0; run < 200; run++) {
            List<IndexEntry> versions = versions();
            byte[] whole = locator(versions);
            // Half of the cuts lie between two fields, where the rest is a valid message.
            int length = random.nextBoolean()
                    ? random.nextInt(whole.length)
                    : locator(versions.get(versions.size() - 1), versions.subList(0, random.nextInt(versions.size())))
                            .length;
            byte[] truncated = Arrays.copyOf(whole, length);
            put(ORDERS, truncated);
            List<Long> lost = List.of(ledgers(versions).get(versions.size() - 1));

            Throwable failure =
                    catchThrowable(() -> SchemaLedgers.drop(store, LOG, lost).join());

            assertThat(stored()).as("run %d", run).isEqualTo(truncated);
            if (failure != null) {
                assertThat(failure).hasMessageContaining("/schemas/shop/live/orders is malformed");
            }
        }
    }

    @Test
    void keepsAFieldOfALaterPulsar() {
        List<IndexEntry> versions = List.of(version(0), version(1));
        put(ORDERS, withUnknownField(locator(versions)));

        SchemaLedgers.drop(store, LOG, ledgers(versions).subList(1, 2)).join();

        assertThat(stored()).isEqualTo(withUnknownField(locator(versions.subList(0, 1))));
    }

    /** Appends field 3, of the type fixed32. */
    private static byte[] withUnknownField(byte[] message) {
        byte[] longer = Arrays.copyOf(message, message.length + 1 + Integer.BYTES);
        longer[message.length] = 3 << 3 | 5;
        return longer;
    }

    private List<IndexEntry> versions() {
        return IntStream.range(0, random.nextInt(1, 7)).mapToObj(this::version).toList();
    }

    /** The ledgers of different versions differ, and have ids of every length. */
    private IndexEntry version(int number) {
        byte[] hash = new byte[random.nextInt(200)];
        random.nextBytes(hash);
        IndexEntry version = new IndexEntry().setVersion(number).setHash(hash);
        version.setPosition()
                .setLedgerId(random.nextLong(1L << random.nextInt(61)) * 8 + number)
                .setEntryId(0);
        return version;
    }

    private static List<Long> ledgers(List<IndexEntry> versions) {
        return versions.stream()
                .map(version -> version.getPosition().getLedgerId())
                .toList();
    }

    private static byte[] locator(List<IndexEntry> versions) {
        return locator(versions.get(versions.size() - 1), versions);
    }

    private static byte[] locator(IndexEntry latest, List<IndexEntry> versions) {
        SchemaLocator locator = new SchemaLocator().addAllIndexs(versions);
        locator.setInfo().copyFrom(latest);
        return locator.toByteArray();
    }

    private void put(TopicName topic, byte[] locator) {
        store.put("/schemas/" + topic.getSchemaName(), locator, Optional.empty())
                .join();
    }

    private byte @Nullable [] stored() {
        return store.get("/schemas/" + ORDERS.getSchemaName())
                .join()
                .map(GetResult::getValue)
                .orElse(null);
    }
}
