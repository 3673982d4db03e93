package io.ackrecovery.operations.survey;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.bookkeeper.common.util.OrderedExecutor;
import org.apache.bookkeeper.mledger.MetadataCompressionConfig;
import org.apache.bookkeeper.mledger.impl.MetaStoreImpl;
import org.apache.bookkeeper.mledger.proto.ManagedCursorInfo;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressedCursorsTest {

    @SuppressWarnings("try") // The store's close() declares Exception.
    @ParameterizedTest
    @ValueSource(strings = {"NONE", "LZ4", "ZLIB", "ZSTD", "SNAPPY"})
    void readsThePropertiesOfACursor(String codec) throws Exception {
        ManagedCursorInfo cursor = new ManagedCursorInfo().setCursorsLedgerId(-1);
        cursor.addProperty().setName("pulsar.replicated.subscription").setValue(1);
        MetadataCompressionConfig compression = new MetadataCompressionConfig(codec, 0);
        OrderedExecutor executor = OrderedExecutor.newBuilder().numThreads(1).build();
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:local", MetadataStoreConfig.builder().build())) {
            byte[] stored = new MetaStoreImpl(store, executor, compression, compression).compressCursorInfo(cursor);

            ManagedCursorInfo read = new CompressedCursors(store, executor).parseManagedCursorInfo(stored);

            assertThat(read.getPropertyAt(0).getName()).isEqualTo("pulsar.replicated.subscription");
        } finally {
            executor.shutdown();
        }
    }
}
