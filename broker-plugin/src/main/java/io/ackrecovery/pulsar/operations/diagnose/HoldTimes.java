package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.pulsar.transactions.OpenTransactions;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;

/** Measures for how long transactions stay open, from samples alone, so that a send pays nothing. Thread-safe. */
final class HoldTimes {

    private static final int PER_TOPIC = 16;

    private Map<TxnID, Long> firstSeen = Map.of();

    /** The oldest transactions of each loaded topic. Omits terminated topics, in which no command can end one. */
    static Set<TxnID> sample(PulsarService pulsar) {
        BrokerService broker = pulsar.getBrokerService();
        if (broker == null) {
            // The broker is starting or has closed.
            return Set.of();
        }
        Set<TxnID> open = new HashSet<>();
        broker.forEachTopic(loaded -> {
            if (loaded instanceof PersistentTopic topic
                    && !topic.getManagedLedger().isTerminated()) {
                open.addAll(OpenTransactions.in(topic, PER_TOPIC).keySet());
            }
        });
        return open;
    }

    /** The longest time in milliseconds for which one of these transactions has been in every sample. */
    synchronized long longest(Set<TxnID> sample, long now) {
        Map<TxnID, Long> earlier = firstSeen;
        firstSeen = sample.stream().collect(Collectors.toMap(id -> id, id -> earlier.getOrDefault(id, now)));
        return now - firstSeen.values().stream().reduce(now, Math::min);
    }
}
