package io.ackrecovery.operations.survey;

import io.ackrecovery.log.LogException;
import java.util.List;
import java.util.Map;

/**
 * The logs that match a filter.
 *
 * @param logs ordered by name, without topics that show no sign of transactions
 * @param undecided the names of those logs that are topics which may or may not have transactions, with the reason
 * @param shared the names of those logs that several subscriptions would open, with these subscriptions
 */
public record LogListing(
        List<FoundLog> logs, Map<String, LogException> undecided, Map<String, List<FoundLog.Subscription>> shared) {

    public LogListing {
        logs = List.copyOf(logs);
        undecided = Map.copyOf(undecided);
        shared = Map.copyOf(shared);
    }
}
