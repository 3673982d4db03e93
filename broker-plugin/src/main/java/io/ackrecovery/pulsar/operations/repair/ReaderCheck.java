package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.RepairAdvice;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.supervisor.policy.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.ConsumerCryptoFailureAction;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.client.impl.ReaderImpl;
import org.apache.pulsar.common.api.EncryptionContext;
import org.apache.pulsar.common.policies.data.ManagedLedgerInternalStats.CursorStats;
import org.apache.pulsar.common.policies.data.PersistentTopicInternalStats;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;
import org.apache.pulsar.compaction.Compactor;

/**
 * Observes that the readers of a loaded topic pass its losses, and changes no data. It consumes from no subscription
 * and runs no compaction. Instead, it checks that the broker has opened each cursor and the compacted ledger, and lets
 * a reader make their requests. Deduplication has read during the load. Thread-safe.
 *
 * @param unchecked receives, by topic, why no test reader could get through it although consumers may
 */
record ReaderCheck(Survey survey, PulsarClient client, PulsarAdmin admin, Map<String, Advice.Step> unchecked) {

    /** The gaps of a striped ledger repeat, so a reader need not pass all of them. */
    private static final int MESSAGES_PER_LOSS = 20;

    /** The limit of subscription positions that are tested in one topic. Each costs two readers. */
    private static final int MAX_POSITIONS = 20;

    /** How long a reader waits for a message before it asks whether the broker has sent all. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    /** The test reader cannot go on, for a reason that says nothing about consumers. */
    private static final class Unsuitable extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unsuitable(String reason) {
            super(reason);
        }
    }

    /** Fails with the reason if a reader cannot read past a loss. */
    void run(Damage topic) {
        try {
            check(topic);
        } catch (Unsuitable | CompletionException failed) {
            Throwable cause = Causes.unwrap(failed);
            if (!(cause instanceof Unsuitable
                    || cause instanceof PulsarClientException.NotAllowedException
                    || cause instanceof PulsarClientException.ConsumerBusyException)) {
                throw failed;
            }
            unchecked.put(
                    topic.topic(),
                    RepairAdvice.forUnchecked(
                            topic.topic(),
                            cause instanceof Unsuitable
                                    ? String.valueOf(cause.getMessage())
                                    : "its policies allow no further reader"));
        }
    }

    private void check(Damage topic) {
        boolean isSystemTopic = topic.kind().isSystemTopic();
        if (topic.hasSegments() || !(topic.isUserTopic() || isSystemTopic)) {
            return;
        }
        PersistentTopicInternalStats loaded = Work.await(admin.topics().getInternalStatsAsync(topic.topic()));
        Map<String, LogPosition> cursors = openCursors(topic, loaded);
        List<LogGap> gaps = gaps(topic);
        Set<LogPosition> starts = new TreeSet<>(List.of(LogPosition.EARLIEST));
        if (!gaps.isEmpty()) {
            LogPosition end = gaps.get(gaps.size() - 1).resumeAt();
            cursors.forEach((name, next) -> {
                if (end.isAfter(next) && !isLedPastLosses(topic, name)) {
                    throw failure("subscription " + name + " will stand still at the lost messages");
                }
            });
            if (!isSystemTopic) {
                Stream.concat(
                                gaps.stream().map(LogGap::first),
                                cursors.values().stream()
                                        .filter(end::isAfter)
                                        .distinct()
                                        .limit(MAX_POSITIONS))
                        .forEach(next -> starts.add(before(next)));
                noteOpenTransaction(topic.topic(), end);
            }
        }
        for (boolean compacted : isSystemTopic ? List.of(true) : List.of(false, true)) {
            starts.forEach(start -> read(topic.topic(), start, compacted));
        }
        if (cursors.containsKey(Compactor.COMPACTION_SUBSCRIPTION)) {
            readAsCompactor(topic, loaded, cursors.get(Compactor.COMPACTION_SUBSCRIPTION));
        }
    }

    /** The next entry that each durable cursor reads. */
    private Map<String, LogPosition> openCursors(Damage topic, PersistentTopicInternalStats loaded) {
        Map<String, LogPosition> cursors = new TreeMap<>();
        for (String name : survey.cursors(topic.managedLedger())) {
            CursorStats cursor = loaded.cursors.get(name);
            if (cursor == null) {
                throw failure("the broker has not opened subscription " + name);
            }
            cursors.put(name, Positions.parse(cursor.readPosition));
        }
        return cursors;
    }

    /** The losses of a system topic are not recorded, so this asks the bookies. */
    private List<LogGap> gaps(Damage topic) {
        List<Ledger> listed = survey.ledgers(topic.managedLedger());
        Losses losses = Work.await(new StoredLosses(survey.store()).latest(topic.managedLedger()));
        if (topic.kind().isSystemTopic()) {
            for (LedgerLoss loss : survey.ofListed(topic, listed, losses)) {
                losses = losses.withGone(loss.ledger(), loss.gone());
            }
        }
        List<Long> ledgers = listed.stream().map(Ledger::id).toList();
        return losses.gaps(Long.MAX_VALUE, entry -> Collections.binarySearch(ledgers, entry.ledgerId()) >= 0);
    }

    /** The plug-in moves no cursor of a system topic, and no subscription of a replicated one. */
    private boolean isLedPastLosses(Damage topic, String cursor) {
        return cursor.equals(Compactor.COMPACTION_SUBSCRIPTION)
                || (!topic.kind().isSystemTopic()
                        && (!topic.is(Trait.REPLICATED)
                                || survey.isReplicator(cursor)
                                || PersistentTopic.isDedupCursorName(cursor)));
    }

    private void noteOpenTransaction(String topic, LogPosition end) {
        TransactionBufferStats buffer = Work.await(admin.transactions().getTransactionBufferStatsAsync(topic));
        if (buffer.ongoingTxnSize > 0 && end.isAfter(Positions.parse(buffer.maxReadPosition))) {
            unchecked.put(topic, RepairAdvice.forHeldBack(topic));
        }
    }

    /** A compaction reads the compacted ledger, crosses its horizon, and ends only when it has got the last message. */
    private void readAsCompactor(Damage topic, PersistentTopicInternalStats loaded, LogPosition horizon) {
        long stored = Work.await(survey.stored().compactedLedger(topic.managedLedger()))
                .orElse(-1L);
        if (loaded.compactedLedger.ledgerId < stored) {
            throw failure("the broker has not opened the compacted ledger " + stored);
        }
        LogPosition last = read(topic.topic(), before(horizon), true);
        if (last.entryId() >= 0) {
            read(topic.topic(), before(last), true);
        }
    }

    /** Returns the position of the topic's last message. */
    private LogPosition read(String topic, LogPosition after, boolean compacted) {
        Reader<byte[]> reader = Work.await(client.newReader()
                .topic(topic)
                .readerName("ack-recovery-repair")
                .startMessageId(new MessageIdImpl(after.ledgerId(), after.entryId(), -1))
                .readCompacted(compacted)
                .receiverQueueSize(2)
                .cryptoFailureAction(ConsumerCryptoFailureAction.CONSUME)
                .createAsync());
        try {
            for (int read = 0; read < MESSAGES_PER_LOSS && Work.await(reader.hasMessageAvailableAsync()); read++) {
                Message<byte[]> message = next(reader);
                boolean isOpaque = message.getEncryptionCtx()
                        .flatMap(EncryptionContext::getBatchSize)
                        .isPresent();
                message.release();
                if (isOpaque) {
                    throw new Unsuitable("it has encrypted batches");
                }
            }
            return lastMessage(reader);
        } finally {
            Work.await(reader.closeAsync());
        }
    }

    /** A client waits forever for a last message that it has discarded, or that a filter has kept from it. */
    private Message<byte[]> next(Reader<byte[]> reader) {
        CompletableFuture<Message<byte[]>> next = Stages.withTimeout(
                Work.TIMEOUT,
                reader.readNextAsync(),
                () -> new TimeoutException("no message within " + Work.TIMEOUT.toSeconds() + " s"));
        boolean hasSentAll = false;
        while (!Work.await(
                next.thenApply(message -> true).completeOnTimeout(false, QUIET.toMillis(), TimeUnit.MILLISECONDS))) {
            if (hasSentAll) {
                throw new Unsuitable("its last message is incomplete or filtered out");
            }
            CursorStats cursor = Work.await(admin.topics().getInternalStatsAsync(reader.getTopic()))
                    .cursors
                    .get(((ReaderImpl<?>) reader).getConsumer().getSubscription());
            hasSentAll = cursor != null && Positions.parse(cursor.readPosition).isAfter(lastMessage(reader));
        }
        return Work.await(next);
    }

    private static LogPosition lastMessage(Reader<?> reader) {
        MessageIdAdv last =
                (MessageIdAdv) Work.await(reader.getLastMessageIdsAsync()).get(0);
        return new LogPosition(last.getLedgerId(), last.getEntryId());
    }

    private static LogPosition before(LogPosition entry) {
        return new LogPosition(entry.ledgerId(), Math.max(0, entry.entryId()) - 1);
    }

    private static CompletionException failure(String reason) {
        return new CompletionException(new IOException(reason));
    }
}
