package io.ackrecovery.lines.extensions;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.apache.pulsar.common.intercept.ManagedLedgerPayloadProcessor;

/** Changes every stored byte, as encryption does. */
public final class Scrambler implements ManagedLedgerPayloadProcessor, ManagedLedgerPayloadProcessor.Processor {

    @Override
    public Processor inputProcessor() {
        return this;
    }

    @Override
    public Processor outputProcessor() {
        return this;
    }

    @Override
    public ByteBuf process(Object context, ByteBuf entry) {
        byte[] bytes = ByteBufUtil.getBytes(entry);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= 0x5a;
        }
        entry.release();
        // Pulsar releases the result itself, and also passes it to the next method.
        return Unpooled.directBuffer(bytes.length).writeBytes(bytes).retain();
    }

    @Override
    public void release(ByteBuf processed) {
        processed.release();
    }
}
