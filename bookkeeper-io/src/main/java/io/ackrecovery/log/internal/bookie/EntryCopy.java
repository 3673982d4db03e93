package io.ackrecovery.log.internal.bookie;

import io.netty.buffer.ByteBuf;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Copies the needed bytes of an entry to the heap. */
public interface EntryCopy {

    /** Null if there is no room. The entry is then dropped, with all that follow it in its request. */
    byte @Nullable [] of(ByteBuf entry);

    /**
     * @param keptBytes how many bytes are needed, from the start of an entry
     * @param takeRoom returns false if so many bytes do not fit
     */
    static EntryCopy within(ToIntFunction<ByteBuf> keptBytes, IntPredicate takeRoom) {
        return entry -> {
            int bytes = keptBytes.applyAsInt(entry);
            if (!takeRoom.test(bytes)) {
                return null;
            }
            byte[] payload = new byte[bytes];
            entry.getBytes(entry.readerIndex(), payload);
            return payload;
        };
    }
}
