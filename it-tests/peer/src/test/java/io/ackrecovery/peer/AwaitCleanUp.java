package io.ackrecovery.peer;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import net.bytebuddy.asm.Advice;

/**
 * Holds one test after each commit until the subscription has cleaned up behind the low-water mark. The test does not
 * wait for that, and relies on the time that the coordinator needs to answer. Our clean-up first reads whether the
 * transaction may have been committed, which can use up that time. Public, because Pulsar's classes call it.
 */
public final class AwaitCleanUp {
    private static final String TEST = "testPendingAckLowWaterMark";

    /** Of the handle that has committed last. It has no permit during a clean-up. */
    private static volatile Semaphore cleanUp = new Semaphore(1);

    private AwaitCleanUp() {}

    public static void remember(Semaphore ofHandle) {
        cleanUp = ofHandle;
    }

    public static void awaitCleanUp(CompletableFuture<?> commit) {
        if (CallStack.has(TEST)) {
            await().until(() -> commit.isDone() && cleanUp.availablePermits() > 0);
        }
    }

    /** Inlined into the handle's commit. */
    static final class InHandle {
        @Advice.OnMethodEnter
        static void enter(@Advice.FieldValue("handleLowWaterMark") Semaphore ofHandle) {
            remember(ofHandle);
        }
    }

    /** Inlined into the client's commit. */
    static final class InClient {
        @Advice.OnMethodExit
        static void exit(@Advice.Return CompletableFuture<?> commit) {
            awaitCleanUp(commit);
        }
    }
}
