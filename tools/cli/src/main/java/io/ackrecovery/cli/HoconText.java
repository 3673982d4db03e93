package io.ackrecovery.cli;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Prepares text for the HOCON parser, which has no limit on settings and refuses a key without a value. */
final class HoconText {

    private static final Set<String> SEPARATORS = Set.of("=", ":");
    private static final Set<String> COUNTED = Set.of("=", ":", "{", "${");

    private static final String COMMENT = "(?:#|//)[^\\n]*+";
    private static final String TRIPLE_QUOTED = "\"{3}.*?(?:\"{3,}+|\\z)";
    private static final String QUOTED = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"?";
    private static final String WORD = "[\\w.-]++";
    private static final Pattern TOKEN = Pattern.compile(
            String.join("|", COMMENT, TRIPLE_QUOTED, QUOTED, WORD, "\\$\\{", "\\n", "[^\\s\\h]"), Pattern.DOTALL);

    private final String text;
    private final List<MatchResult> tokens;

    HoconText(String text) {
        this.text = text;
        tokens = TOKEN.matcher(text)
                .results()
                .filter(token -> !text.startsWith("#", token.start()) && !text.startsWith("//", token.start()))
                .toList();
    }

    /** The number of settings, sections and substitutions. */
    long settings() {
        return tokens.stream().map(MatchResult::group).filter(COUNTED::contains).count();
    }

    /** Returns the text with {@code ""} for each omitted value. Line numbers stay the same. */
    String withEmptyValues() {
        StringBuilder filled = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < tokens.size(); i++) {
            if (SEPARATORS.contains(token(i)) && lacksValue(i + 1)) {
                filled.append(text, copied, tokens.get(i).end()).append("\"\"");
                copied = tokens.get(i).end();
            }
        }
        return filled.append(text, copied, text.length()).toString();
    }

    /**
     * HOCON allows a value on a later line than its key, so the end of a line does not mean that a value is missing.
     */
    private boolean lacksValue(int afterSeparator) {
        int next = afterLineEnds(afterSeparator);
        return switch (token(next)) {
            case "", "}", "," -> true;
            default -> next > afterSeparator && beginsSetting(next);
        };
    }

    private boolean beginsSetting(int first) {
        int end = first;
        while (token(end).startsWith("\"") || token(end).matches(WORD)) {
            end++;
        }
        String afterKey = token(afterLineEnds(end));
        boolean isKey = end > first && (SEPARATORS.contains(afterKey) || afterKey.equals("{"));
        return isKey || (token(first).equals("include") && end > first + 1);
    }

    private int afterLineEnds(int from) {
        int index = from;
        while (token(index).equals("\n")) {
            index++;
        }
        return index;
    }

    /** The token at this index; empty at the end of the text. */
    private String token(int index) {
        return index < tokens.size() ? tokens.get(index).group() : "";
    }
}
