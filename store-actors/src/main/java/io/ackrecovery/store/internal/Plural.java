package io.ackrecovery.store.internal;

/** Numbers in the sentences of the tools. */
public final class Plural {

    private Plural() {}

    /** The number, and the words that agree with it. */
    public static String count(long number, String one, String many) {
        return number + " " + (number == 1 ? one : many);
    }
}
