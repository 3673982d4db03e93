package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.internal.Reply;
import java.util.List;
import java.util.SortedMap;

/**
 * What the bookies of one entry, or of the end of a ledger, have answered. Brokers exchange this as JSON.
 *
 * @param bookies by id; empty if the metadata of the ledger was deleted
 */
public record CopyFacts(long ledger, SortedMap<String, State> bookies) {

    /** How reports word a {@link Reply}, given the cookie and registration of the bookie. The names are part of the JSON. */
    public enum State {
        STORED("has a copy"),
        MISSING("lacks the entry"),
        /** It lacks the whole ledger, or has begun with empty disks since the ledger was created. */
        EMPTY("empty"),
        FAULTY("read error"),
        /** It is not registered, with or without a cookie. */
        DOWN("down"),
        SILENT("registered");

        private final String label;

        State(String label) {
            this.label = label;
        }

        static State of(Reply reply) {
            return switch (reply) {
                case INTACT, WRONG_DIGEST -> STORED;
                case NO_LEDGER, NO_ENTRY -> MISSING;
                case UNKNOWN -> EMPTY;
                case READ_ERROR -> FAULTY;
                case DISCONNECTED, NONE -> SILENT;
            };
        }

        public String label() {
            return label;
        }
    }

    public boolean wasDeleted() {
        return bookies.isEmpty();
    }

    public List<String> that(State... states) {
        return bookies.keySet().stream()
                .filter(bookie -> List.of(states).contains(bookies.get(bookie)))
                .toList();
    }

    public boolean any(State... states) {
        return !that(states).isEmpty();
    }

    /** False in case of doubt, because a silent bookie may only be slow. */
    public boolean hasNoCopy() {
        return !wasDeleted() && !any(State.STORED, State.SILENT);
    }

    /** The bookies to name to a repair. One that lacks single entries counts only if nothing else explains the loss. */
    public List<String> suspects() {
        List<String> broken = that(State.DOWN, State.EMPTY, State.FAULTY);
        return broken.isEmpty() && hasNoCopy() ? that(State.MISSING) : broken;
    }

    /** Each bookie with its answer. */
    public List<String> answers() {
        return bookies.entrySet().stream()
                .map(each -> each.getKey() + " (" + each.getValue().label() + ")")
                .toList();
    }
}
