package io.ackrecovery.operations.survey;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Copies the RocksDB metadata store of a standalone Pulsar, running or stopped. The original cannot be used: only one
 * process can open it, and Pulsar's library writes to it on opening.
 */
final class RocksDbCopy {

    private static final byte[] INSTANCE_ID = "__metadata_instanceId_key".getBytes(StandardCharsets.UTF_8);

    private RocksDbCopy() {}

    /** Blocks until all metadata is copied. */
    static void create(Path source, Path target) throws LogException {
        if (!Files.isRegularFile(source.resolve("CURRENT"))) {
            throw new LogRefused(
                    "no RocksDB metadata found in " + source
                            + ": correct the path. As in Pulsar, rocksdb://a/b means /a/b, and rocksdb:a/b is relative",
                    null);
        }
        RocksDB.loadLibrary();
        try (Options options = new Options().setCreateIfMissing(true);
                RocksDB from = RocksDB.openReadOnly(source.toString());
                RocksDB to = RocksDB.open(options, target.toString());
                RocksIterator entries = from.newIterator()) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                to.put(entries.key(), value(entries.key(), entries.value()));
            }
            entries.status();
        } catch (RocksDBException e) {
            if (String.valueOf(e.getMessage()).contains("unsupported format_version")) {
                throw new LogRefused(
                        "the RocksDB metadata in " + source
                                + " needs a later rocksdbjni: put the one from Pulsar's lib folder"
                                + " on the class path instead of this program's",
                        e);
            }
            throw new LogUnavailable("cannot copy the RocksDB metadata in " + source + ": " + e.getMessage(), e);
        }
    }

    /**
     * Opening the store increments the instance id and deletes the registrations of the previous instance. The copy
     * needs these registrations, so its instance id is one lower.
     */
    private static byte[] value(byte[] key, byte[] value) {
        return Arrays.equals(key, INSTANCE_ID)
                ? ByteBuffer.allocate(Long.BYTES)
                        .putLong(ByteBuffer.wrap(value).getLong() - 1)
                        .array()
                : value;
    }
}
