package io.ackrecovery.operations.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Breaks text between words. */
public final class Wrapping {

    /** A word, or a command within a sentence: in quotes, or up to the end of its clause. */
    private static final Pattern UNBROKEN = Pattern.compile(
            " *(?:'[^']*'\\S*|(?:LC_ALL=\\S+ )?(?:pulsar-admin|bin/ack-recovery) .*?(?:[.,;](?= )|$)|\\S+)");

    private Wrapping() {}

    /** The first line begins with the lead, and the others with the indent. What cannot be broken exceeds the width. */
    public static List<String> lines(String lead, int indent, String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(lead);
        for (Matcher part = UNBROKEN.matcher(text); part.find(); ) {
            if (part.start() > 0 && line.length() + part.group().length() > width) {
                lines.add(line.toString());
                line = new StringBuilder(" ".repeat(indent)).append(part.group().stripLeading());
            } else {
                line.append(part.group());
            }
        }
        lines.add(line.toString());
        return lines;
    }
}
