package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.operations.bookies.BookieIds;
import io.ackrecovery.operations.survey.LogFilter;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pulsar.common.naming.TopicName;

/**
 * What the operator has asked for.
 *
 * @param namespace empty for all
 * @param compacted by topic, the compacted ledger that the operator has chosen, or {@link Adoption#NONE}
 * @param isConfirmed false for a preview
 */
record RepairRequest(SortedSet<String> bookies, String namespace, Map<String, Long> compacted, boolean isConfirmed) {

    /** The name of a topic can contain both separators. */
    private static final Pattern CHOICE = Pattern.compile("\\G(.+?)=\\s*(\\d{1,19}|none)\\s*(,\\s*|$)");

    private static final Pattern BOOKIE = Pattern.compile("\\w[-\\w.:]*");
    private static final Pattern NAMESPACE = Pattern.compile("([-=:\\w][-=:.\\w]*/[-=:\\w][-=:.\\w]*)?");

    /** Throws a {@link Refusal} if the request is invalid. */
    static RepairRequest of(Request request) {
        request.allowParameters(List.of("bookies", "namespace", "compacted", "confirmed"));
        SortedSet<String> bookies = BookieIds.parse(List.of(request.parameter("bookies")));
        if (bookies.isEmpty() || !bookies.stream().allMatch(BOOKIE.asMatchPredicate())) {
            throw new Refusal(400, "bookies must be the ids of bookies, separated by commas, as diagnose prints them");
        }
        if (!NAMESPACE.matcher(request.parameter("namespace")).matches()) {
            throw new Refusal(400, "namespace must be TENANT/NAMESPACE");
        }
        if (!List.of("", "true", "false").contains(request.parameter("confirmed"))) {
            throw new Refusal(400, "confirmed must be true or false");
        }
        return new RepairRequest(
                bookies,
                request.parameter("namespace"),
                choices(request.parameter("compacted")),
                request.parameter("confirmed").equals("true"));
    }

    static Map<String, Long> choices(String text) {
        Refusal invalid = new Refusal(
                400, "compacted must be TOPIC=LEDGER or TOPIC=none, separated by commas, and name each topic once");
        List<MatchResult> found = CHOICE.matcher(text).results().toList();
        if (text.length() > (found.isEmpty() ? 0 : found.get(found.size() - 1).end())) {
            throw invalid;
        }
        try {
            return found.stream()
                    .collect(Collectors.toMap(
                            choice -> TopicName.get(choice.group(1).strip()).toString(),
                            choice ->
                                    choice.group(2).equals("none") ? Adoption.NONE : Long.parseLong(choice.group(2))));
        } catch (IllegalArgumentException | IllegalStateException badOrRepeatedChoice) {
            throw invalid;
        }
    }

    LogFilter filter() {
        return namespace.isEmpty() ? LogFilter.ALL : LogFilter.parse("*", namespace, "*");
    }
}
