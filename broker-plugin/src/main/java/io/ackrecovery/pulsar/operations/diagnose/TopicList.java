package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.advice.Advice;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a finding of the Pulsar cluster affects, in words.
 *
 * @param names of topics or subscriptions, in order and not empty
 * @param hasMore whether a limit has left out others
 */
record TopicList(List<String> names, boolean hasMore) {

    /** The most names in a finding. */
    static final int MAX = 100;

    private static final int MAX_IN_HEADLINE = 3;

    static TopicList of(Stream<String> names, boolean hasMore) {
        List<String> all = names.distinct().sorted().toList();
        return new TopicList(all.stream().limit(MAX).toList(), hasMore || all.size() > MAX);
    }

    /** All names if they are few, and otherwise their number with this noun. */
    String headline(String plural) {
        if (names.size() > MAX_IN_HEADLINE) {
            return (hasMore ? "more than " : "") + names.size() + " " + plural;
        }
        return all(plural);
    }

    String all(String plural) {
        List<String> parts = Stream.concat(
                        names.stream().map(name -> Advice.nameOf(name, null)),
                        hasMore ? Stream.of("other " + plural) : Stream.empty())
                .toList();
        int last = parts.size() - 1;
        return last == 0 ? parts.get(0) : String.join(", ", parts.subList(0, last)) + " and " + parts.get(last);
    }

    /** Puts the names into the headline, or else into a detail that begins with the label. */
    Draft describe(Draft draft, String label, String plural) {
        draft.affects(headline(plural));
        return names.size() > MAX_IN_HEADLINE ? draft.detail(label + ": " + all(plural) + ".") : draft;
    }
}
