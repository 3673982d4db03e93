package io.ackrecovery.supervisor.policy;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Unwraps and formats throwables. No method throws, not even if a throwable has overridden methods that do. */
public final class Causes {
    /** In characters. Limited because every status contains the text of the last failure. */
    static final int MAX_TEXT = 320;

    private static final String CUT = "...";
    private static final int MAX_CAUSES = 20;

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

    /** Returns the simple class name and the message of the unwrapped failure on one line, at most 320 characters; null for null. A longer text loses its middle. */
    public static String text(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause == null ? null : shortened(describe(cause), MAX_TEXT);
    }

    /** Like {@link #text}, but up to twice as long. Ends with the innermost cause that has a message, unless the text repeats that message. */
    public static String textWithInnermost(Throwable failure) {
        Throwable outer = unwrap(failure);
        if (outer == null) {
            return null;
        }
        String text = describe(outer);
        return shortened(
                Stream.iterate(outer, Objects::nonNull, Causes::causeOf)
                        .limit(MAX_CAUSES)
                        .filter(cause -> messageOf(cause) != null)
                        .reduce((wrapper, inner) -> inner)
                        .filter(innermost -> !text.contains(messageOf(innermost)))
                        .map(innermost -> text + ": " + describe(innermost))
                        .orElse(text),
                2 * MAX_TEXT);
    }

    /** Like {@link #text}, but so short that it is not cut again after these words, unless they leave it no room. */
    public static String textAfter(String words, Throwable failure) {
        return shortened(describe(unwrap(failure)), Math.max(MAX_TEXT / 8, MAX_TEXT - words.length()));
    }

    private static String describe(Throwable cause) {
        String message = messageOf(cause);
        String name = nameOf(cause.getClass());
        return message == null ? name : name + ": " + message;
    }

    /** Each layer puts its words before the message that it passes on, so the end says most about the cause. */
    private static String shortened(String text, int max) {
        String line = text.replaceAll("\\R+", " ");
        return line.length() <= max
                ? line
                : line.substring(0, max / 2 - CUT.length()) + CUT + line.substring(line.length() - max / 2);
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
