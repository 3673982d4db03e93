package io.ackrecovery.log.internal.bookie;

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
public final class Digests {
    private static final Logger LOG = LoggerFactory.getLogger(Digests.class);

    private static final Optional<Api> API = findApi();

    /** Both methods are public, but the class of their digest type has another name since BookKeeper 4.18. */
    private record Api(Method convert, Method create) {}

    private Digests() {}

    /** For a ledger that was opened with this configuration. Empty if this version of BookKeeper has another API. */
    public static Optional<DigestManager> of(long ledger, LedgerMetadata metadata, ManagedLedgerConfig config) {
        // The client has refused to open the ledger if it may not use the stored type.
        DigestType type = metadata.hasPassword() ? metadata.getDigestType() : config.getDigestType();
        return of(ledger, type, config.getPassword());
    }

    /** Also empty for a ledger whose metadata is too old to have the type and the password. */
    public static Optional<DigestManager> of(LedgerMetadata metadata) {
        return metadata.hasPassword()
                ? of(metadata.getLedgerId(), metadata.getDigestType(), metadata.getPassword())
                : Optional.empty();
    }

    private static Optional<DigestManager> of(long ledger, DigestType type, byte[] password) {
        if (API.isEmpty()) {
            return Optional.empty();
        }
        try {
            Object converted = API.get().convert().invoke(null, BookKeeper.DigestType.fromApiDigestType(type));
            return Optional.of((DigestManager)
                    API.get().create().invoke(null, ledger, password, converted, ByteBufAllocator.DEFAULT, true));
        } catch (ReflectiveOperationException changed) {
            LOG.debug("Cannot verify entries, reading through the ledger handle: ledger={}", ledger, changed);
            return Optional.empty();
        }
    }

    private static Optional<Api> findApi() {
        try {
            Method convert = BookKeeper.DigestType.class.getMethod("toProtoDigestType", BookKeeper.DigestType.class);
            Method create = DigestManager.class.getMethod(
                    "instantiate",
                    long.class,
                    byte[].class,
                    convert.getReturnType(),
                    ByteBufAllocator.class,
                    boolean.class);
            return Optional.of(new Api(convert, create));
        } catch (NoSuchMethodException changed) {
            LOG.debug("Cannot verify entries, reading through ledger handles", changed);
            return Optional.empty();
        }
    }
}
