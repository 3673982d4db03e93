package io.ackrecovery.operations.text;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quotes the arguments of commands that an operator pastes into a shell. */
public final class Shell {

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w:/.%+-]+");

    private Shell() {}

    /** Whether the text is printable ASCII. */
    public static boolean isPrintable(String text) {
        return PRINTABLE.matcher(text).matches();
    }

    /** One argument with these items, separated by commas. */
    public static String list(Collection<String> items) {
        return items.stream().map(Shell::word).collect(Collectors.joining(","));
    }

    /** One argument, as printable ASCII, which any terminal and clipboard keep intact. */
    public static String word(String word) {
        if (isPrintable(word)) {
            return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
        }
        StringBuilder octal = new StringBuilder();
        for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
            boolean plain =
                    each > 0 && (Character.isLetterOrDigit(each) || !octal.isEmpty() && "-_.:/ ".indexOf(each) >= 0);
            octal.append(plain ? Character.toString(each) : "\\%03o".formatted(each & 0xff));
        }
        // Every shell knows the second form, but it drops line breaks at the end.
        return word.endsWith("\n") ? "$'" + octal + "'" : "\"$(printf '" + octal + "')\"";
    }
}
