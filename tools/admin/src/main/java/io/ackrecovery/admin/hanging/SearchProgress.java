package io.ackrecovery.admin.hanging;

import java.util.List;

/** The state of a search of all logs for one transaction, as JSON; openapi.json explains the fields. */
public record SearchProgress(
        boolean done,
        int logs,
        int searchedLogs,
        long entries,
        List<Participant> found,
        List<String> unreadable,
        List<String> facts,
        List<String> withGaps) {}
