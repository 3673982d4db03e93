package io.ackrecovery.log.bookkeeper;

import io.netty.buffer.ByteBufAllocator;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates BookKeeper's own check of an entry: its digest, its ledger id and its entry id. */
final class Digests {
    private static final Logger LOG = LoggerFactory.getLogger(Digests.class);

    private Digests() {}

    /** For a ledger that was opened with this configuration. Empty if this version of BookKeeper has another API. */
    static Optional<DigestManager> of(long ledger, LedgerMetadata metadata, ManagedLedgerConfig config) {
        // The client has refused to open the ledger if it may not use the stored type.
        DigestType type = metadata.hasPassword() ? metadata.getDigestType() : config.getDigestType();
        try {
            // Both methods are public, but the class of their digest type has another name since BookKeeper 4.18.
            Method convert = BookKeeper.DigestType.class.getMethod("toProtoDigestType", BookKeeper.DigestType.class);
            Method create = DigestManager.class.getMethod(
                    "instantiate",
                    long.class,
                    byte[].class,
                    convert.getReturnType(),
                    ByteBufAllocator.class,
                    boolean.class);
            Object converted = convert.invoke(null, BookKeeper.DigestType.fromApiDigestType(type));
            return Optional.of((DigestManager)
                    create.invoke(null, ledger, config.getPassword(), converted, ByteBufAllocator.DEFAULT, true));
        } catch (ReflectiveOperationException changed) {
            LOG.debug("Cannot verify entries, reading through the ledger handle: ledger={}", ledger, changed);
            return Optional.empty();
        }
    }
}
