package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.apache.bookkeeper.mledger.ManagedLedgerFactoryConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a log of a broker that compresses its metadata, by default since Pulsar 5.0. */
class CompressedMetadataTest {

    /** The first bytes of compressed metadata. */
    private static final byte[] MAGIC = {0x47, 0x78};

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    @ParameterizedTest
    @ValueSource(strings = {"LZ4", "ZLIB", "ZSTD", "SNAPPY"})
    void readsCompressedMetadata(String compression) throws Exception {
        String name = "tenant/ns/persistent/" + compression;
        List<LogPosition> written = write(name, compression);
        assertThat(stored("/managed-ledgers/" + name)).startsWith(MAGIC);
        assertThat(stored("/managed-ledgers/" + name + "/" + ManagedLedgerLogs.CURSOR))
                .startsWith(MAGIC);

        StoredMetadata reader = new StoredMetadata(logs.factory.getMetaStore(), logs.client, logs.config());

        assertThat(Answers.of(reader.ledgers(name))).hasSizeGreaterThan(1);
        assertThat(Answers.of(reader.markDelete(name, ManagedLedgerLogs.CURSOR)))
                .isEqualTo(written.get(4));
    }

    private static List<LogPosition> write(String name, String compression) throws Exception {
        ManagedLedgerFactoryConfig compressed = new ManagedLedgerFactoryConfig();
        compressed.setManagedLedgerInfoCompressionType(compression);
        compressed.setManagedCursorInfoCompressionType(compression);
        ManagedLedgerFactoryImpl factory =
                new ManagedLedgerFactoryImpl(logs.bookKeeper.metadataStore(), logs.client, compressed);
        List<LogPosition> written = new ArrayList<>();
        try (Writer writer = new Writer(factory, name, logs.bookKeeper.config(3))) {
            for (int entry = 0; entry < 10; entry++) {
                written.add(writer.append(new byte[100]));
            }
            writer.markDelete(written.get(4));
        } finally {
            factory.shutdown();
        }
        return written;
    }

    private static byte[] stored(String path) {
        return Answers.of(logs.bookKeeper.metadataStore().get(path))
                .orElseThrow()
                .getValue();
    }
}
