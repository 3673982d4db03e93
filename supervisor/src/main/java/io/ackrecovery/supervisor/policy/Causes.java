package io.ackrecovery.supervisor.policy;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Unwraps and formats throwables. No method throws, not even if a throwable has overridden methods that do. */
public final class Causes {
    /** In characters. Limited because every status contains the text of the last failure. */
    static final int MAX_TEXT = 320;

    private Causes() {}

    /**
     * Unwraps {@link CompletionException}s and {@link ExecutionException}s.
     *
     * @return the first throwable that is neither; the innermost wrapper if it has no cause; null for null
     */
    public static Throwable unwrap(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Throwable current = failure;
        while ((current instanceof CompletionException || current instanceof ExecutionException) && seen.add(current)) {
            Throwable inner = causeOf(current);
            if (inner == null) {
                return current;
            }
            current = inner;
        }
        return current;
    }

    /** Returns the simple class name and the message of the unwrapped failure on one line, at most 320 characters; null for null. */
    public static String text(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause == null) {
            return null;
        }
        String message = messageOf(cause);
        String name = nameOf(cause.getClass());
        String text = message == null ? name : name + ": " + message;
        String line = text.replaceAll("\\R+", " ");
        return line.length() <= MAX_TEXT ? line : line.substring(0, MAX_TEXT - 3) + "...";
    }

    /** The simple name of the class, or the full name of an anonymous one. */
    public static String nameOf(Class<?> type) {
        return type.getSimpleName().isEmpty() ? type.getName() : type.getSimpleName();
    }

    static Throwable causeOf(Throwable failure) {
        try {
            return failure.getCause();
        } catch (RuntimeException | Error overridden) {
            return null;
        }
    }

    private static String messageOf(Throwable failure) {
        try {
            return failure.getMessage();
        } catch (RuntimeException | Error overridden) {
            return "(getMessage() failed)";
        }
    }
}
