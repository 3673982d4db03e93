package io.ackrecovery.cli;

import picocli.CommandLine.Help.Ansi.Style;

/** Colours text for a terminal, or leaves it unchanged. */
public enum Colors {
    COLOURS,
    NONE;

    public String bad(String text) {
        return in(Style.fg_red, text);
    }

    public String waiting(String text) {
        return in(Style.fg_yellow, text);
    }

    public String good(String text) {
        return in(Style.fg_green, text);
    }

    private String in(Style colour, String text) {
        return this == NONE || text.isEmpty() ? text : colour.on() + text + Style.reset.on();
    }
}
