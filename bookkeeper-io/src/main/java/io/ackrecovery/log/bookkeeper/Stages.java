package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogUnavailable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines asynchronous library calls, which may throw, fail, block, or complete on any thread. */
public final class Stages {

    private static final Logger LOG = LoggerFactory.getLogger(Stages.class);

    /** For library calls that block. Each one gets its own daemon thread. */
    public static final Executor BLOCKING = call -> {
        Thread thread = new Thread(call, "ack-recovery-blocking-call");
        thread.setDaemon(true);
        thread.start();
    };

    private Stages() {}

    /** Makes the call. If it throws, the stage fails with that exception. */
    public static <T> CompletableFuture<T> call(Supplier<? extends CompletionStage<T>> call) {
        try {
            return call.get().toCompletableFuture();
        } catch (Throwable thrown) {
            return CompletableFuture.failedFuture(thrown);
        }
    }

    /** Calls a function of the program. Its exception is classified, and marked so that the program's policy can overrule that. */
    static <T> CompletableFuture<T> ofProgram(Supplier<T> function, FailureContext context) {
        try {
            return CompletableFuture.completedFuture(function.get());
        } catch (Throwable thrown) {
            LogException failure = classify(thrown, context);
            if (!(FailureClassifier.unwrap(thrown) instanceof LogException)) {
                failure.markCausedByProgram();
            }
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Returns the same result, but maps a failure to an unwrapped {@link LogException}. A read keeps its state. */
    public static <T> CompletableFuture<T> classified(CompletionStage<T> stage, FailureContext context) {
        CompletableFuture<T> answer =
                stage instanceof LogRead<T> read ? read.newIncompleteFuture() : new CompletableFuture<>();
        forward(stage, answer, failure -> classify(failure, context));
        return answer;
    }

    /**
     * Never throws: an exception thrown in a callback would be lost, and the stage would never complete. The classifier
     * can throw if a class cannot be loaded, for example.
     */
    private static LogException classify(Throwable failure, FailureContext context) {
        try {
            return FailureClassifier.classify(failure, context);
        } catch (Throwable thrown) {
            String type = failure.getClass().getName();
            LogUnavailable unclassified = new LogUnavailable(context.what() + ": cannot classify " + type, failure);
            unclassified.addSuppressed(thrown);
            return unclassified;
        }
    }

    /** Completes as the stage does, or fails with {@code onTimeout} if that takes too long. Failures are unwrapped. */
    public static <T> CompletableFuture<T> withTimeout(
            Duration timeout, CompletionStage<T> stage, Supplier<? extends Exception> onTimeout) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        forward(
                stage.toCompletableFuture().copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS),
                answer,
                failure -> failure instanceof TimeoutException ? onTimeout.get() : FailureClassifier.unwrap(failure));
        return answer;
    }

    /** Completes the promise with the outcome of the stage. */
    public static <T> void forward(CompletionStage<T> stage, CompletableFuture<T> promise) {
        forward(stage, promise, failure -> failure);
    }

    private static <T> void forward(
            CompletionStage<T> stage, CompletableFuture<T> promise, UnaryOperator<Throwable> mapFailure) {
        stage.whenComplete((value, failure) -> {
            if (failure != null) {
                promise.completeExceptionally(mapFailure.apply(failure));
            } else {
                promise.complete(value);
            }
        });
    }

    /** Returns the same result, but {@code otherwise} if the unwrapped failure is {@code expected}. */
    static <T> CompletableFuture<T> orElse(CompletableFuture<T> stage, Predicate<Throwable> expected, T otherwise) {
        return stage.exceptionallyCompose(failure -> expected.test(FailureClassifier.unwrap(failure))
                ? CompletableFuture.completedFuture(otherwise)
                : CompletableFuture.failedFuture(failure));
    }

    /** Makes all calls, even if some fail. After all have completed, fails with the first failure in list order. */
    static CompletableFuture<Void> all(List<Supplier<CompletableFuture<Void>>> calls) {
        List<CompletableFuture<Void>> answers = calls.stream().map(Stages::call).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .handle((none, ignored) -> answers.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .findFirst()
                        .orElse(CompletableFuture.completedFuture(null)))
                .thenCompose(firstFailure -> firstFailure);
    }

    /**
     * Makes one call per element, and returns the results in order. Up to {@code atOnce} calls are unanswered, and each
     * answer begins the next. They are made in order and one after the other, on the caller's thread or on one that
     * completes a call. After a failure, no call begins; the stage fails once the others have ended, with the failure
     * of the earliest element. Cancelling the stage also begins no more calls.
     */
    public static <T, R> CompletableFuture<List<R>> forEach(
            List<T> all, int atOnce, Function<T, ? extends CompletionStage<R>> call) {
        return new BoundedCalls<T, R>(all, atOnce, call).start();
    }

    /** Closes a part and logs a failure, so that the caller can continue with the other parts. May block. */
    public static void closeQuietly(AutoCloseable part) {
        try {
            part.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.debug("Cannot close {}", part, e);
        }
    }
}
