package io.ackrecovery.cli;

import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Escapes names and messages, which any client of Pulsar can choose, so that a terminal shows them as they are. */
public final class TerminalText {

    /** The encoding of the user's locale, in which commands write their output. */
    static final Charset ENCODING = localeEncoding();

    /** Characters that control the terminal, are invisible, or reorder the text around them. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private static final Pattern UNUSUAL = Pattern.compile("[^ -~]");

    private TerminalText() {}

    /**
     * Returns the text as one line. Characters that are invisible, or that the locale lacks, are escaped as in JSON.
     */
    public static String of(String text) {
        return of(text, ENCODING);
    }

    static String of(String text, Charset encoding) {
        CharsetEncoder encoder = encoding.newEncoder();
        return UNUSUAL.matcher(text).replaceAll(match -> {
            String character = match.group();
            boolean shown = !INVISIBLE.matcher(character).matches() && encoder.canEncode(character);
            return shown ? character : Matcher.quoteReplacement(escaped(character));
        });
    }

    private static String escaped(String character) {
        return character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
    }

    private static Charset localeEncoding() {
        try {
            return Charset.forName(System.getProperty("native.encoding"));
        } catch (IllegalArgumentException unknown) {
            return StandardCharsets.US_ASCII;
        }
    }
}
