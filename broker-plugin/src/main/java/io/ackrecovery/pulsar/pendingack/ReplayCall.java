package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.logs.HandleExceptions;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/** A handle's request for a replay. Calls the handle back on the handle's executor, and always completes its future. */
record ReplayCall(PendingAckHandleImpl handle, MLPendingAckReplyCallBack callBack, Executor executor) {

    /**
     * @param before runs before the handle becomes ready
     * @param onFailure runs if the handle cannot become ready, as after its executor was shut down
     * @param after runs in both cases
     */
    void complete(Runnable before, Consumer<Throwable> onFailure, Runnable after) {
        onExecutor(() -> {
            try {
                before.run();
                callBack.replayComplete();
            } catch (RuntimeException | LinkageError thrown) {
                onFailure.accept(thrown);
            }
            // Pulsar makes the handle ready in another task.
            onExecutor(() -> {
                after.run();
                handle.pendingAckHandleFuture()
                        .completeExceptionally(new ServiceUnitNotReadyException("the handle did not become ready"));
            });
        });
    }

    void fail(Throwable failure) {
        onExecutor(() -> replayFailed(failure));
    }

    /** Fails the handle for good. Its clients receive the cause. */
    void stop(Throwable cause) {
        onExecutor(() -> {
            HandleExceptions.failHandle(handle, cause);
            replayFailed(HandleExceptions.ofStop(cause));
        });
    }

    private void replayFailed(Throwable failure) {
        try {
            ReplayedHandle.passAborts(handle);
        } finally {
            callBack.replayFailed(failure);
        }
    }

    /** Uses the current thread if the broker's executor has been shut down. */
    private void onExecutor(Runnable step) {
        try {
            executor.execute(step);
        } catch (RuntimeException ended) {
            step.run();
        }
    }
}
