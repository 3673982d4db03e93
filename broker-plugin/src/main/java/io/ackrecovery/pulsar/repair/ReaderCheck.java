package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.pulsar.repair.Damage.Trait;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.ConsumerCryptoFailureAction;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.compaction.Compactor;

/**
 * Observes that the readers of a loaded topic pass its losses. A plain reader stands for subscriptions. One of the
 * compacted ledger makes the requests of a table view and of the compactor. Deduplication has read during the load.
 */
record ReaderCheck(Survey survey, PulsarClient client, PulsarAdmin admin) {

    /** The holes of a striped ledger repeat, so a reader need not pass all of them. */
    private static final int MESSAGES_PER_LOSS = 20;

    /** Fails with the reason if a reader cannot. */
    void run(Damage topic) {
        if (topic.hasSegments() || !(topic.isUserTopic() || topic.kind().isSystemTopic())) {
            return;
        }
        Losses losses = Work.await(new StoredLosses(survey.store()).latest(topic.managedLedger()));
        List<Long> ledgers =
                survey.ledgers(topic.managedLedger()).stream().map(Ledger::id).toList();
        List<LogGap> gaps =
                losses.gaps(Long.MAX_VALUE, entry -> Collections.binarySearch(ledgers, entry.ledgerId()) >= 0);
        for (boolean compacted : topic.kind().isSystemTopic() ? List.of(true) : List.of(false, true)) {
            read(topic.topic(), MessageId.earliest, compacted);
            gaps.forEach(gap -> read(
                    topic.topic(),
                    new MessageIdImpl(gap.first().ledgerId(), gap.first().entryId() - 1, -1),
                    compacted));
        }
        if (topic.is(Trait.REPLICATED) && !gaps.isEmpty()) {
            requireSubscriptionsAfter(topic.topic(), gaps.get(gaps.size() - 1).resumeAt());
        }
    }

    private void read(String topic, MessageId after, boolean compacted) {
        Reader<byte[]> reader = Work.await(client.newReader()
                .topic(topic)
                .readerName("ack-recovery-repair")
                .startMessageId(after)
                .readCompacted(compacted)
                .receiverQueueSize(2)
                .cryptoFailureAction(ConsumerCryptoFailureAction.CONSUME)
                .createAsync());
        try {
            for (int read = 0; read < MESSAGES_PER_LOSS && Work.await(reader.hasMessageAvailableAsync()); read++) {
                Work.await(reader.readNextAsync()).release();
            }
        } finally {
            Work.await(reader.closeAsync());
        }
    }

    /** The plug-in moves no subscription of a replicated topic. */
    private void requireSubscriptionsAfter(String topic, LogPosition end) {
        Work.await(admin.topics().getInternalStatsAsync(topic)).cursors.forEach((name, cursor) -> {
            String[] next = cursor.readPosition.split(":", 2);
            if (end.isAfter(new LogPosition(Long.parseLong(next[0]), Long.parseLong(next[1])))
                    && !survey.isReplicator(name)
                    && !PersistentTopic.isDedupCursorName(name)
                    && !name.equals(Compactor.COMPACTION_SUBSCRIPTION)
                    && survey.cursors(TopicNames.managedLedgerOf(topic)).contains(name)) {
                throw new CompletionException(
                        new IOException("subscription " + name + " will stand still at the lost messages"));
            }
        });
    }
}
