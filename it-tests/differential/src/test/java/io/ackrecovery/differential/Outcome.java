package io.ackrecovery.differential;

/** The answers of both brokers to a sequence. */
interface Outcome<S extends Steps<S>> {

    S sequence();

    Verdict verdict();

    /** The outcome of a plug-in that corrects nothing. */
    Outcome<S> withStockAsOurs();

    /** The steps up to the failure, if there is one, with the answers. */
    String describe();
}
