package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.bookkeeper.LedgerReader.Lane;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.VirtualTiming;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import org.apache.bookkeeper.client.api.ReadHandle;

/** Readers of handles in memory, each with its own windows, in which no time passes. */
final class TestReaders {
    private TestReaders() {}

    static LedgerReader of(ReadHandle handle, long averageBytes) {
        return of(handle, new HandleSource(handle, "memory", TestReaders::copy), averageBytes);
    }

    static LedgerReader of(ReadHandle handle, EntrySource source, long averageBytes) {
        ReadWindows windows = new ReadWindows(new VirtualTiming());
        Lane lane = new Lane(windows, windows.priority(false, 0), Duration.ofSeconds(1));
        return new LedgerReader(handle, source, averageBytes, lane, new ReadBudget(0, 0, 0));
    }

    static byte[] copy(ByteBuf entry) {
        byte[] payload = new byte[entry.readableBytes()];
        entry.getBytes(entry.readerIndex(), payload);
        return payload;
    }
}
