package io.ackrecovery.cli;

import io.ackrecovery.operations.text.Escapes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Escapes names and messages, which any client of Pulsar can choose, so that a terminal shows them as they are. */
public final class TerminalText {

    /** The encoding of the user's locale, in which commands write their output. */
    static final Charset ENCODING = localeEncoding();

    private TerminalText() {}

    /**
     * Returns the text as one line. Characters that are invisible, or that the locale lacks, are escaped as in JSON.
     */
    public static String of(String text) {
        return Escapes.forTerminal(text, ENCODING);
    }

    private static Charset localeEncoding() {
        try {
            return Charset.forName(System.getProperty("native.encoding"));
        } catch (IllegalArgumentException unknown) {
            return StandardCharsets.US_ASCII;
        }
    }
}
