package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One recovery as JSON.
 *
 * @param kind what is recovered; omitted if unknown, like {@code topic} and {@code subscription}
 * @param gaps omitted in pages and events, because there may be many
 * @param inDoubt transactions that only an operator ends; omitted like {@code gaps}
 * @param canRetry see {@link RecoveryStatus}; omitted unless the recovery is stopped or backing off
 * @param canSkip omitted like {@code canRetry}
 * @param closable whether its node accepts the command to close it; omitted like {@code gaps}
 * @param history omitted like {@code gaps}
 * @param node the address of the node; omitted for the node that answers the request
 * @param waitingFor see {@link RecoveryStatus}; omitted if null
 */
public record RecoveryView(
        String id,
        @JsonInclude(JsonInclude.Include.NON_NULL) String kind,
        @JsonInclude(JsonInclude.Include.NON_NULL) String topic,
        @JsonInclude(JsonInclude.Include.NON_NULL) String subscription,
        String phase,
        int attempts,
        ProgressView progress,
        int gapCount,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<GapView> gaps,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<String> inDoubt,
        String lastCause,
        Long nextRetryInMillis,
        Long timeLeftInMillis,
        boolean skippable,
        boolean skipAllowed,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean canRetry,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean canSkip,
        @JsonInclude(JsonInclude.Include.NON_NULL) Boolean closable,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<HistoryView.EventView> history,
        @JsonInclude(JsonInclude.Include.NON_NULL) String node,
        @JsonInclude(JsonInclude.Include.NON_NULL) String waitingFor) {

    record ProgressView(long handedOver, long applied, long expected) {
        /** The size of a log includes deleted entries. Only a complete replay shows how many were left to apply. */
        private static ProgressView of(RecoveryStatus status) {
            Progress progress = status.progress();
            boolean complete =
                    status.phase() == RecoveryPhase.RECOVERED && status.gaps().isEmpty() && status.lastCause() == null;
            return new ProgressView(
                    progress.handedOver(), progress.applied(), complete ? progress.applied() : progress.expected());
        }
    }

    /** @param entries null if unknown */
    record GapView(String where, Long entries) {
        static GapView of(Gap gap) {
            return new GapView(gap.where(), gap.entries() == Gap.UNKNOWN ? null : gap.entries());
        }
    }

    static RecoveryView detailed(RecoveryStatus status, List<String> inDoubt, AdminContext node) {
        return of(
                status,
                node.subscriptions(),
                status.gaps().stream().map(GapView::of).toList(),
                inDoubt,
                node.recoveries().canClose(),
                HistoryView.ofRecovery(node, status.id()));
    }

    public static RecoveryView brief(RecoveryStatus status, SubscriptionNames subscriptions) {
        return of(status, subscriptions, null, null, null, null);
    }

    RecoveryView withNode(String address) {
        return new RecoveryView(
                id,
                kind,
                topic,
                subscription,
                phase,
                attempts,
                progress,
                gapCount,
                gaps,
                inDoubt,
                lastCause,
                nextRetryInMillis,
                timeLeftInMillis,
                skippable,
                skipAllowed,
                canRetry,
                canSkip,
                closable,
                history,
                address,
                waitingFor);
    }

    private static RecoveryView of(
            RecoveryStatus status,
            SubscriptionNames subscriptions,
            List<GapView> gaps,
            List<String> inDoubt,
            Boolean closable,
            List<HistoryView.EventView> history) {
        Optional<SubscriptionNames.Name> name = subscriptions.find(status.id());
        boolean waits = status.phase() == RecoveryPhase.STOPPED || status.phase() == RecoveryPhase.BACKING_OFF;
        return new RecoveryView(
                status.id(),
                name.map(found -> TermNames.of(found.kind())).orElse(null),
                name.map(SubscriptionNames.Name::topic).orElse(null),
                name.map(SubscriptionNames.Name::subscription).orElse(null),
                TermNames.of(status.phase()),
                status.attempts(),
                ProgressView.of(status),
                status.gaps().size(),
                gaps,
                inDoubt,
                status.lastCause(),
                millis(status.nextRetryIn()),
                millis(status.timeLeft()),
                status.skippable(),
                status.skipAllowed(),
                waits ? status.canRetry() : null,
                waits ? status.canSkip() : null,
                closable,
                history,
                null,
                status.waitingFor());
    }

    private static Long millis(Duration duration) {
        return duration == null ? null : duration.toMillis();
    }
}
