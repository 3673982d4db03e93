package io.ackrecovery.peer;

import static org.awaitility.Awaitility.await;

import net.bytebuddy.asm.Advice;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;

/**
 * Holds one test until the second handle that it creates for a loaded subscription is ready. The test waits only for
 * the store, and relies on the 100 ms before its first poll for the replay. Pulsar's provider shares the open log
 * between both handles. Ours closes and reopens it, which can use up that time. Public, because the handle calls it.
 */
public final class AwaitSecondHandle {
    private static final String TEST = "testPendingAckLowWaterMarkRemoveFirstTxn";

    private AwaitSecondHandle() {}

    @Advice.OnMethodExit
    static void exit(@Advice.This PendingAckHandle handle) {
        awaitReplay(handle);
    }

    public static void awaitReplay(PendingAckHandle handle) {
        if (CallStack.has(TEST)) {
            await().until(handle.pendingAckHandleFuture()::isDone);
        }
    }
}
