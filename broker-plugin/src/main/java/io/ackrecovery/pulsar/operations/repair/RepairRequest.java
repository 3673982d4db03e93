package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.log.survey.LogFilter;
import io.ackrecovery.store.internal.BookieIds;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Pattern;

/**
 * What the operator has asked for.
 *
 * @param namespace empty for all
 * @param isConfirmed false for a preview
 */
record RepairRequest(SortedSet<String> bookies, String namespace, boolean isConfirmed) {

    private static final Pattern BOOKIE = Pattern.compile("\\w[-\\w.:]*");
    private static final Pattern NAMESPACE = Pattern.compile("([-=:\\w][-=:.\\w]*/[-=:\\w][-=:.\\w]*)?");

    /** Throws a {@link Refusal} if the request is invalid. */
    static RepairRequest of(Request request) {
        request.allowParameters(List.of("bookies", "namespace", "confirmed"));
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
                request.parameter("confirmed").equals("true"));
    }

    LogFilter filter() {
        return namespace.isEmpty() ? LogFilter.ALL : LogFilter.parse("*", namespace, "*");
    }
}
