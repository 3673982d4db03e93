package io.ackrecovery.cli.audit;

import io.ackrecovery.log.internal.loss.RegisteredBookies;

/** How many bookies are in each state. The components are fields of the JSON document. */
record BookieStates(int writable, int readOnly, int down) {

    static BookieStates of(RegisteredBookies bookies) {
        return new BookieStates(
                bookies.writable().size(),
                bookies.readOnly().size(),
                bookies.down().size());
    }

    /** Without any running bookie, the logs cannot be read either, which the audit reports for each. */
    boolean onlyRead() {
        return writable == 0 && readOnly > 0;
    }
}
