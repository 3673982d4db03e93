package io.ackrecovery.cli.node;

import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.cli.TerminalText;
import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckRecovery;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of the subscriptions and transaction coordinators of a Pulsar cluster. Without transaction buffers: each replay would read all messages of a
 * topic. Thread-safe.
 */
final class ClusterLogs {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLogs.class);
    private static final Set<LogKind> WATCHED = EnumSet.of(LogKind.PENDING_ACKS, LogKind.COORDINATOR);

    private final ReadOnlyCluster cluster;
    private final LogFilter filter;
    private final AtomicBoolean wasEmpty = new AtomicBoolean();
    private volatile Map<String, FoundLog> listed = Map.of();

    ClusterLogs(ReadOnlyCluster cluster, LogFilter filter) {
        this.cluster = cluster;
        this.filter = filter;
    }

    static Kind kind(String log) {
        return LogKind.of(log) == LogKind.COORDINATOR ? Kind.TRANSACTION_COORDINATOR : Kind.SUBSCRIPTION;
    }

    /** Lists the logs, without other managed ledgers whose names match. */
    CompletionStage<List<String>> names() {
        return cluster.find(filter, WATCHED).thenApply(found -> {
            List<FoundLog> logs = found.stream().filter(log -> !log.isForeign()).toList();
            if (!wasEmpty.getAndSet(logs.isEmpty()) && logs.isEmpty() && !filter.equals(LogFilter.ALL)) {
                LOG.warn("No log matches the filter, so nothing is watched: {}", TerminalText.of(filter.pattern()));
            }
            listed = logs.stream().collect(Collectors.toMap(FoundLog::name, Function.identity()));
            return logs.stream().map(FoundLog::name).toList();
        });
    }

    static LogRecovery recovery(String log) {
        // Records that a coordinator has deleted do not affect whether its log can be replayed.
        return kind(log) == Kind.TRANSACTION_COORDINATOR
                ? TransactionReplay.of(log, StoredCursor.NONE, (entry, records) -> {})
                        .recovery()
                : new PendingAckRecovery(log, new FoldingTarget());
    }

    Optional<Name> owner(String log) {
        return Optional.ofNullable(listed.get(log))
                .flatMap(found -> kind(log) == Kind.TRANSACTION_COORDINATOR
                        ? Optional.of(new Name(Kind.TRANSACTION_COORDINATOR, found.asTopic(), null))
                        : found.subscription()
                                .map(subscription -> new Name(subscription.topic(), subscription.name())));
    }
}
