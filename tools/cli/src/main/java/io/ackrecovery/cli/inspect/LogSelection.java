package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.Await;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.operations.survey.LogListing;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The logs that the arguments of {@code inspect} name.
 *
 * @param names the possible names of a single log
 * @param topic the topic's full name, which may be that of a partitioned topic; empty if a log was named
 */
record LogSelection(List<String> names, Optional<String> topic, Optional<String> subscription) {

    /** @throws CommandFailed if the argument is neither a log nor a topic */
    static LogSelection of(String argument, Optional<String> subscription) {
        boolean isLog = argument.endsWith(LogNaming.SUFFIX) || LogKind.of(argument) != LogKind.PENDING_ACKS;
        if (isLog && subscription.isEmpty() && !argument.contains("://")) {
            return new LogSelection(List.of(argument), Optional.empty(), subscription);
        }
        try {
            String topic = TopicNames.fullName(argument);
            return new LogSelection(names(topic, subscription), Optional.of(topic), subscription);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(
                    "'" + argument + "' is not a topic or a log as listed by audit: " + e.getMessage());
        }
    }

    private static List<String> names(String topic, Optional<String> subscription) {
        return subscription
                .map(name -> LogNaming.possibleLogs(topic, name))
                .orElseGet(() -> List.of(ReadOnlyCluster.logName(topic)));
    }

    /** One log, the logs of all partitions, or none. Blocks. */
    List<FoundLog> find(ReadOnlyCluster cluster, TopicEntries entries, Duration timeout) throws InterruptedException {
        for (String name : names) {
            Optional<FoundLog> found = Await.result(cluster.find(name), timeout);
            if (found.isPresent() && !belongsToSibling(found.get())) {
                return List.of(found.get());
            }
        }
        if (topic.isEmpty()) {
            return List.of();
        }
        LogFilter filter = LogFilter.parse("*", "*", topic.get());
        List<FoundLog> logs = subscription.isPresent()
                ? Await.result(cluster.find(filter, Set.of(LogKind.PENDING_ACKS)), timeout)
                : Await.result(
                        entries == TopicEntries.PLAIN
                                ? cluster.list(filter).thenApply(LogListing::logs)
                                : cluster.storedLogs().inUse(filter),
                        timeout);
        return logs.stream()
                .filter(log -> log.topic().map(TopicNames::withoutPartition).equals(topic))
                .filter(log ->
                        log.subscription().map(FoundLog.Subscription::name).equals(subscription))
                .toList();
    }

    /** The log name that another Pulsar line would use can belong to another subscription of the same topic. */
    private boolean belongsToSibling(FoundLog log) {
        return subscription.isPresent()
                && log.topic().equals(topic)
                && !log.subscription().map(FoundLog.Subscription::name).equals(subscription);
    }
}
