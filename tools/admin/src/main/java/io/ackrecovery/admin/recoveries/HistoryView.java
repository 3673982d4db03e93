package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.admin.SubscriptionNames;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** The history of a node as JSON, the latest event first. */
record HistoryView(List<EventView> events) {
    /** Keeps the answer about one recovery below the maximum size of a message between nodes. */
    private static final int MAX_OF_RECOVERY = 20;

    /**
     * One event as JSON.
     *
     * @param at in ISO 8601, UTC
     * @param id the recovery; omitted in the history of a single recovery
     * @param by the client that sent the command; omitted for an outcome
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record EventView(String at, String id, String topic, String subscription, String event, String by, String detail) {

        private static EventView of(RecoveryHistory.Event event, String id, Optional<SubscriptionNames.Name> name) {
            return new EventView(
                    event.at().truncatedTo(ChronoUnit.MILLIS).toString(),
                    id,
                    name.map(SubscriptionNames.Name::topic).orElse(null),
                    name.map(SubscriptionNames.Name::subscription).orElse(null),
                    event.type(),
                    event.by(),
                    event.detail());
        }
    }

    static HistoryView of(AdminContext node, int limit) {
        return new HistoryView(node.history().events().stream()
                .limit(limit)
                .map(event ->
                        EventView.of(event, event.id(), node.subscriptions().find(event.id())))
                .toList());
    }

    static List<EventView> ofRecovery(AdminContext node, String id) {
        return node.history().events().stream()
                .filter(event -> event.id().equals(id))
                .limit(MAX_OF_RECOVERY)
                .map(event -> EventView.of(event, null, Optional.empty()))
                .toList();
    }
}
