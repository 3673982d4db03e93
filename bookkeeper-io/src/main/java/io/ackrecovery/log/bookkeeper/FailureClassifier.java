package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.metadata.api.MetadataStoreException;

/**
 * Maps every throwable of BookKeeper, the managed ledger, the metadata store and the offloaders to a {@link
 * LogException}. No other class does this. An unexpected throwable becomes a {@link io.ackrecovery.log.LogRefused},
 * because a retry is not known to help.
 */
public final class FailureClassifier {

    /**
     * The managed ledger has exception classes for four codes of BookKeeper. The other codes appear only in the
     * message.
     */
    private static final Pattern CODE_IN_MESSAGE = Pattern.compile("error code: (-?\\d{1,9})$");

    /** Generic exceptions. A known cause takes precedence over them. */
    private static final Set<Class<?>> WRAPPERS = Set.of(
            ManagedLedgerException.class,
            ManagedLedgerException.MetaStoreException.class,
            ManagedLedgerException.ManagedLedgerInterceptException.class,
            MetadataStoreException.class);

    /**
     * Exceptions of jclouds and the AWS SDK. Matched by name, because only the class loader of the offloader has these
     * classes.
     */
    private static final Set<String> NO_SUCH_OBJECT = Set.of("KeyNotFoundException", "NoSuchKeyException");

    /**
     * Pulsar's store for etcd passes on the exceptions of its client and of gRPC, where other stores throw a {@link
     * MetadataStoreException}. Matched by name, because Pulsar shades some and not every line has them.
     */
    private static final Set<String> OF_ETCD = Set.of("EtcdException", "StatusRuntimeException", "StatusException");

    private static final int MAX_CAUSES = 20;

    private FailureClassifier() {}

    /**
     * Classifies a failure. Returns a {@link LogException} unchanged.
     *
     * @param failure any throwable; completion wrappers are removed
     * @param context where it happened
     * @return an exception whose cause is the unwrapped failure
     */
    public static LogException classify(Throwable failure, FailureContext context) {
        Throwable cause = unwrap(failure);
        if (cause instanceof LogException logException) {
            return logException;
        }
        if (cause instanceof LedgerUnavailable named) {
            return named.in(context);
        }
        FailureKind kind = context.offloaded() ? kindOfOffloaded(cause) : kindOf(cause);
        if (kind == null) {
            return LogRefused.unexpected(context.what() + ": unexpected " + describe(cause), cause);
        }
        return kind.exception(context, context.what() + ": " + describe(cause), cause);
    }

    /**
     * Classifies the failure of a call to an offloader.
     *
     * @param rest from the first requested entry to the end of its ledger
     */
    static LogException classifyOffloaded(
            Throwable failure, String log, String storage, LogGap rest, LogGap requested) {
        Throwable cause = unwrap(failure);
        String what = "log " + log + ": cannot read ledger " + rest.first().ledgerId() + " in " + storage;
        FailureKind kind = kindOfOffloaded(cause);
        // The jclouds offloader reports any 404 as "No such ledger exists on Bookies".
        boolean blamesBookies = kind == FailureKind.LEDGER_LOST && cause instanceof BKException;
        Throwable named = TieredStorage.cause(storage, blamesBookies ? null : cause);
        return kind == FailureKind.LEDGER_LOST
                ? new ObjectMissing(what + ": object not found", rest, named)
                : kind.exception(
                        new FailureContext(what, rest, requested, true),
                        what + " from entry " + requested.first().entryId() + ": " + describeWithCause(cause),
                        named);
    }

    /** The jclouds offloader wraps the server's answer in "Error reading from BlobStore". */
    private static String describeWithCause(Throwable failure) {
        return describe(failure) + (failure.getCause() == null ? "" : ": " + describe(failure.getCause()));
    }

    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Ignores completion wrappers. Null if the failure is unknown. */
    static FailureKind kindOf(Throwable wrapped) {
        Throwable failure = unwrap(wrapped);
        if (failure instanceof BKException bookKeeper) {
            return kindOf(bookKeeper.getCode());
        }
        if (WRAPPERS.contains(failure.getClass())) {
            FailureKind inner = kindOfWrapped(failure);
            if (inner != null) {
                return inner;
            }
        }
        for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
            FailureKind kind =
                    OF_ETCD.contains(type.getSimpleName()) ? FailureKind.UNAVAILABLE : FailureKind.CLASSES.get(type);
            if (kind != null) {
                return kind;
            }
        }
        boolean isTransient = failure instanceof OutOfDirectMemoryError
                || failure instanceof TimeoutException
                || failure instanceof RejectedExecutionException
                || failure instanceof IOException;
        return isTransient ? FailureKind.UNAVAILABLE : null;
    }

    private static FailureKind kindOf(int code) {
        return FailureKind.CODES.getOrDefault(code, FailureKind.REFUSED);
    }

    private static FailureKind kindOfWrapped(Throwable wrapper) {
        if (wrapper.getCause() != null) {
            FailureKind kind = kindOf(wrapper.getCause());
            if (kind != null) {
                return kind;
            }
        }
        if (wrapper instanceof ManagedLedgerException && wrapper.getMessage() != null) {
            Matcher code = CODE_IN_MESSAGE.matcher(wrapper.getMessage());
            return code.find() ? kindOf(Integer.parseInt(code.group(1))) : null;
        }
        return null;
    }

    /** Each offloader throws its own exceptions, most of them transient. Only a missing object is a loss. */
    private static FailureKind kindOfOffloaded(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(cause -> isMissingObject(cause) ? FailureKind.LEDGER_LOST : kindOf(cause))
                .filter(FailureClassifier::isLoss)
                .findFirst()
                .orElse(FailureKind.UNAVAILABLE);
    }

    private static boolean isMissingObject(Throwable failure) {
        return failure instanceof FileNotFoundException
                || failure instanceof NoSuchFileException
                || NO_SUCH_OBJECT.contains(failure.getClass().getSimpleName());
    }

    /**
     * Whether etcd's client has refused a response for its size. To list the children of a path, Pulsar fetches all its
     * descendants from etcd, and the client accepts 4 MiB.
     */
    public static boolean isTooLarge(Throwable failure) {
        // The message of a gRPC exception begins with its status code.
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> OF_ETCD.contains(cause.getClass().getSimpleName())
                        && String.valueOf(cause.getMessage()).startsWith("RESOURCE_EXHAUSTED"));
    }

    /** Whether the failure means that a ledger or an entry does not exist. */
    static boolean isLoss(Throwable failure) {
        return isLoss(kindOf(failure));
    }

    private static boolean isLoss(FailureKind kind) {
        return kind == FailureKind.LEDGER_LOST || kind == FailureKind.ENTRY_LOST;
    }

    static String describe(Throwable cause) {
        if (cause instanceof BKException bookKeeper) {
            return BKException.getMessage(bookKeeper.getCode()) + " (code " + bookKeeper.getCode() + ")";
        }
        String name = cause.getClass().getSimpleName();
        return cause.getMessage() == null ? name : name + ": " + cause.getMessage();
    }
}
