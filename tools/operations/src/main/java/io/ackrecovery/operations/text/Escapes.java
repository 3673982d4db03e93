package io.ackrecovery.operations.text;

import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Escapes characters as JSON does. Any client of Pulsar can choose the names and messages that the tools print. */
public final class Escapes {

    /** Characters that control the terminal, are invisible, or reorder the text around them. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final Pattern NOT_IN_QUOTES = Pattern.compile(INVISIBLE.pattern() + "|['\\\\]");

    private static final Pattern UNUSUAL = Pattern.compile("[^ -~]");
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-~]");

    private Escapes() {}

    /** Returns the text as one line, and escapes the characters that are invisible or that the encoding lacks. */
    public static String forTerminal(String text, Charset encoding) {
        CharsetEncoder encoder = encoding.newEncoder();
        return UNUSUAL.matcher(text).replaceAll(match -> {
            String character = match.group();
            boolean shown = !INVISIBLE.matcher(character).matches() && encoder.canEncode(character);
            return shown ? character : replacement(character);
        });
    }

    /** Marks users' text within a sentence. {@link Wrapping} keeps it in one line, so it cannot pose as a command. */
    public static String quoted(String text) {
        return "'" + NOT_IN_QUOTES.matcher(text).replaceAll(match -> replacement(match.group())) + "'";
    }

    /** The same JSON, whatever encoding its reader assumes. */
    public static String asciiJson(String json) {
        return NOT_ASCII.matcher(json).replaceAll(match -> replacement(match.group()));
    }

    private static String replacement(String character) {
        return Matcher.quoteReplacement(
                character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining()));
    }
}
