package io.ackrecovery.admin.recoveries;

import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the nodes that have a recovery, with a page that begins at its id. A request for the recovery itself would
 * fetch all its gaps and transactions.
 */
final class Owners {

    private static final int BEFORE_SURROGATES = Character.MIN_SURROGATE - 1;
    private static final int AFTER_SURROGATES = Character.MAX_SURROGATE + 1;

    private Owners() {}

    /** Well-formed text that sorts just before the id. Only an id with the noncharacter U+FFFF can be between them. */
    static String before(String id) {
        if (id.isEmpty()) {
            return id;
        }
        int last = id.codePointBefore(id.length());
        String prefix = id.substring(0, id.length() - Character.charCount(last));
        // Strings sort by their chars, so the supplementary code points come where the surrogates are.
        int previous = switch (last) {
            case Character.MIN_SUPPLEMENTARY_CODE_POINT -> BEFORE_SURROGATES;
            case AFTER_SURROGATES -> Character.MAX_CODE_POINT;
            default -> last - 1;
        };
        return previous < 0 ? prefix : prefix + Character.toString(previous) + Character.MAX_VALUE;
    }

    /** @param pages each begins after {@link #before} the id */
    static Set<String> of(String id, NodePages pages) {
        Set<String> owners = new TreeSet<>();
        pages.byNode().forEach((node, page) -> {
            if (page.recoveries().stream().anyMatch(recovery -> id.equals(recovery.id()))) {
                owners.add(node);
            }
        });
        return owners;
    }
}
