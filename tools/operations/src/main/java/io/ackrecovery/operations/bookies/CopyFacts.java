package io.ackrecovery.operations.bookies;

import io.ackrecovery.log.internal.Availability;
import io.ackrecovery.log.internal.Reply;
import java.util.List;
import java.util.SortedMap;

/**
 * What the bookies of one entry, or of the end of a ledger, have answered. Brokers exchange this as JSON.
 *
 * @param bookies by id; empty if the metadata of the ledger was deleted. {@code DISCONNECTED} means that the bookie is
 *     not registered, and {@code NO_LEDGER} that it has lost the whole ledger or begun with empty disks
 */
public record CopyFacts(long ledger, SortedMap<String, Reply> bookies) {

    public boolean wasDeleted() {
        return bookies.isEmpty();
    }

    public List<String> that(Reply... replies) {
        return bookies.keySet().stream()
                .filter(bookie -> List.of(replies).contains(bookies.get(bookie)))
                .toList();
    }

    public boolean any(Reply... replies) {
        return !that(replies).isEmpty();
    }

    public boolean hasCopy() {
        return Availability.of(bookies.values()).hasCopy();
    }

    /** False in case of doubt, and for a deleted ledger. */
    public boolean hasNoCopy() {
        return Availability.of(bookies.values()).hasNoCopy();
    }

    /** The bookies to name to a repair. One that lacks single entries counts only if nothing else explains the loss. */
    public List<String> suspects() {
        List<String> broken = that(Reply.DISCONNECTED, Reply.NO_LEDGER, Reply.READ_ERROR);
        return broken.isEmpty() && hasNoCopy() ? that(Reply.NO_ENTRY) : broken;
    }

    /** Each bookie with its answer. */
    public List<String> answers() {
        return bookies.entrySet().stream()
                .map(each -> each.getKey() + " (" + label(each.getValue()) + ")")
                .toList();
    }

    private static String label(Reply reply) {
        return switch (reply) {
            case INTACT -> "has a copy";
            case NO_ENTRY -> "lacks the entry";
            case NO_LEDGER, UNKNOWN -> "empty";
            case READ_ERROR, WRONG_DIGEST -> "read error";
            case DISCONNECTED -> "down";
            case NONE -> "registered";
        };
    }
}
