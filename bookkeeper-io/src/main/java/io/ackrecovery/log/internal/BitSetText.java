package io.ackrecovery.log.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.BitSet;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** The stored form of entry ids: a bit set, compressed and in Base64, because a striped ledger loses every n-th entry. */
public final class BitSetText {

    private BitSetText() {}

    /** Throws an {@link IllegalArgumentException} if the uncompressed set has more than {@code maxBytes}. */
    public static String encode(BitSet entries, int maxBytes) {
        try (InputStream compressed =
                new DeflaterInputStream(new ByteArrayInputStream(within(maxBytes, entries.toByteArray())))) {
            return Base64.getEncoder().encodeToString(compressed.readAllBytes());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Throws an {@link IllegalArgumentException} if the text is malformed, or its set has more than {@code maxBytes}. */
    public static BitSet decode(String text, int maxBytes) {
        byte[] compressed = Base64.getDecoder().decode(text);
        try (InputStream bits = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            byte[] bytes = within(maxBytes, bits.readNBytes(maxBytes + 1));
            if (bytes.length > 0 && bytes[bytes.length - 1] == 0) {
                // Padding would escape a caller that limits the total length of its sets.
                throw new IOException("padded with zeros");
            }
            return BitSet.valueOf(bytes);
        } catch (IOException malformed) {
            throw new IllegalArgumentException("a set of entries is malformed", malformed);
        }
    }

    public static byte[] within(int limit, byte[] bytes) {
        if (bytes.length > limit) {
            throw new IllegalArgumentException("the lost entries need more than " + limit + " bytes");
        }
        return bytes;
    }
}
