package io.ackrecovery.log.internal.loss;

import java.util.List;
import java.util.SortedMap;

/**
 * What the bookies of one entry, or of the end of a ledger, have answered. Brokers exchange this as JSON.
 *
 * @param bookies by id; empty if the metadata of the ledger was deleted
 */
public record CopyFacts(long ledger, SortedMap<String, State> bookies) {

    /** The answer of one bookie. */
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
