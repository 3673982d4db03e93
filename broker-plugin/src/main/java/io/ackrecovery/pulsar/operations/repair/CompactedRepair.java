package io.ackrecovery.pulsar.operations.repair;

import com.google.common.collect.Iterators;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.survey.FoundLog;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.LedgerMetadataUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.compaction.Compactor;

/**
 * Gives a topic a new compacted ledger with all that is still readable up to its {@link Damage#newHorizon}. The ledger
 * has Pulsar's format, and may repeat keys until the next compaction. One write of the compactor's cursor puts it in
 * use, and no ledger with data is deleted, so this can end anywhere and be repeated.
 */
record CompactedRepair(Survey survey, AllBrokers brokers, RepairJournal journal) {

    /** The password and digest of every compacted ledger. */
    static final ManagedLedgerConfig COMPACTOR =
            new ManagedLedgerConfig().setPassword("").setDigestType(DigestType.CRC32);

    /** Examines the topic again first. */
    void replace(Stage stage, FoundLog log) {
        brokers.unload(log.asTopic());
        survey.ifPermitted(stage, log, this::replace);
    }

    private void replace(Damage damage) {
        if (!damage.needsCompactedLedger()) {
            return;
        }
        Optional<Long> old = damage.compactedId();
        List<Ledger> listed = survey.ledgers(damage.managedLedger());
        LogPosition horizon = damage.newHorizon(listed.get(0).id());
        Iterator<LogEntry> compacted = old.map(id -> readable(survey, examine(id), COMPACTOR, entry -> true))
                .orElseGet(Collections::emptyIterator);
        LogPosition after = damage.hasLostCompacted() ? LogPosition.EARLIEST : damage.horizon();
        Iterator<LogEntry> own = Iterators.filter(
                own(survey, damage, listed, after, horizon),
                entry -> !metadataOf(entry).hasMarkerType());
        long copy = write(damage.topic(), horizon, merge(own, Iterators.transform(compacted, CompactedRepair::unwrap)));
        survey.named().requireNoneReturned();
        if (!damage.kind().isSystemTopic()
                && survey.ledgers(damage.managedLedger()).get(0).id()
                        != listed.get(0).id()) {
            LedgerRepair.delete(survey, copy);
            throw new CompletionException(new IOException("the topic was trimmed meanwhile"));
        }
        old.ifPresent(new LedgerRepair(survey, brokers, journal)::save);
        link(damage, copy, horizon);
        journal.replaced(damage);
    }

    /** Points the compactor's cursor to a ledger. Fails if a broker that has loaded the topic meanwhile undoes that. */
    void link(Damage damage, long ledger, LogPosition horizon) {
        StoredMetadata stored = survey.stored();
        Work.await(ConditionalWrites.checked(
                stored.format()
                        .replaceCursor(
                                stored.metaStore(),
                                damage.managedLedger(),
                                Compactor.COMPACTION_SUBSCRIPTION,
                                Positions.toManagedLedger(horizon),
                                Compactor.COMPACTED_TOPIC_LEDGER_PROPERTY,
                                ledger),
                () -> stored.compactedLedger(damage.managedLedger()),
                Optional.of(ledger)::equals));
        brokers.unload(damage.topic());
        if (Work.await(stored.compactedLedger(damage.managedLedger())).orElse(-1L) < ledger) {
            throw new CompletionException(new IOException("a broker has overwritten the cursor of the compaction"));
        }
        journal.did(damage, "put compacted ledger " + ledger + " in use up to " + horizon);
    }

    /** A deleted ledger has no entries. */
    private LedgerLoss examine(long ledger) {
        return Work.await(survey.stored().ledgerMetadata(ledger))
                .map(survey::ofLedger)
                .orElseGet(() -> LedgerLoss.none(ledger));
    }

    /** The readable entries of the topic's own ledgers after one position, up to and including another. */
    private static Iterator<LogEntry> own(
            Survey survey, Damage damage, List<Ledger> listed, LogPosition after, LogPosition last) {
        Losses recorded = Work.await(new StoredLosses(survey.store()).latest(damage.managedLedger()));
        return Iterators.concat(listed.stream()
                .filter(ledger -> ledger.id() >= after.ledgerId() && !new LogPosition(ledger.id(), 0).isAfter(last))
                .map(ledger -> readable(
                        survey,
                        Work.await(survey.stored().ledgerMetadata(ledger.id()))
                                .map(metadata -> survey.ofListed(damage, metadata, ledger.entries(), recorded))
                                .orElseGet(() -> LedgerLoss.none(ledger.id())),
                        survey.stored().config(),
                        entry -> entry.isAfter(after) && !entry.isAfter(last) && !recorded.isGone(entry)))
                .iterator());
    }

    /** Reads the entries that a merge would copy, until one belongs to a transaction. */
    static boolean hasTransactions(Survey survey, Damage topic) {
        return Iterators.any(
                own(survey, topic, survey.ledgers(topic.managedLedger()), LogPosition.EARLIEST, topic.horizon()),
                entry -> {
                    survey.work().proceed();
                    return metadataOf(entry).hasTxnidMostBits();
                });
    }

    private static MessageMetadata metadataOf(LogEntry entry) {
        MessageMetadata message = new MessageMetadata();
        Commands.parseMessageMetadata(Unpooled.wrappedBuffer(entry.payload()), message);
        return message;
    }

    /** Of two copies of an entry, the topic's own comes first, because a compaction takes deletions out of a batch. */
    private static Iterator<LogEntry> merge(Iterator<LogEntry> own, Iterator<LogEntry> compacted) {
        Iterator<Map.Entry<LogEntry, Integer>> ranked = Iterators.mergeSorted(
                List.of(
                        Iterators.transform(own, entry -> Map.entry(entry, 0)),
                        Iterators.transform(compacted, entry -> Map.entry(entry, 1))),
                Map.Entry.<LogEntry, Integer>comparingByKey(Comparator.comparing(LogEntry::position))
                        .thenComparing(Map.Entry::getValue));
        return Iterators.transform(ranked, Map.Entry::getKey);
    }

    /** Reads one entry at a time, when the iterator needs it. */
    private static Iterator<LogEntry> readable(
            Survey survey, LedgerLoss loss, ManagedLedgerConfig config, Predicate<LogPosition> isWanted) {
        StoredMetadata reader = survey.readerWith(config);
        return LongStream.rangeClosed(0, loss.lastEntry())
                .filter(entry -> !loss.gone().get(Math.toIntExact(entry)))
                .mapToObj(entry -> new LogPosition(loss.ledger(), entry))
                .filter(isWanted)
                .map(entry -> Work.await(reader.entry(entry)))
                .iterator();
    }

    private long write(String topic, LogPosition horizon, Iterator<LogEntry> messages) {
        WriteHandle ledger =
                create(survey, COMPACTOR, LedgerMetadataUtils.buildMetadataForCompactedLedger(topic, idOf(horizon)));
        try {
            LogPosition last = LogPosition.EARLIEST;
            while (messages.hasNext() && horizon.isAfter(last)) {
                survey.work().proceed();
                LogEntry message = messages.next();
                if (message.position().isAfter(last) && !message.position().isAfter(horizon)) {
                    Work.await(ledger.appendAsync(wrap(message)));
                }
                last = message.position();
            }
            Work.await(ledger.closeAsync());
            return ledger.getId();
        } catch (RuntimeException failed) {
            // A later repair would offer it as a candidate.
            LedgerRepair.delete(survey, ledger.getId());
            throw failed;
        }
    }

    /** Creates a ledger with the broker's default quorums, as the compactor does. */
    static WriteHandle create(Survey survey, ManagedLedgerConfig config, Map<String, byte[]> owner) {
        ServiceConfiguration conf = survey.broker().getConfiguration();
        return Work.await(survey.client()
                .newCreateLedgerOp()
                .withEnsembleSize(conf.getManagedLedgerDefaultEnsembleSize())
                .withWriteQuorumSize(conf.getManagedLedgerDefaultWriteQuorum())
                .withAckQuorumSize(conf.getManagedLedgerDefaultAckQuorum())
                .withDigestType(config.getDigestType())
                .withPassword(config.getPassword())
                .withCustomMetadata(owner)
                .execute());
    }

    /** An entry of a compacted ledger: the length of the message's id, this id, the length of the message and the message. */
    private static byte[] wrap(LogEntry message) {
        byte[] id = idOf(message.position());
        return ByteBuffer.allocate(2 * Integer.BYTES + id.length + message.payload().length)
                .putInt(id.length)
                .put(id)
                .putInt(message.payload().length)
                .put(message.payload())
                .array();
    }

    static LogEntry unwrap(LogEntry compacted) {
        byte[] bytes = compacted.payload();
        int afterId = Integer.BYTES + ByteBuffer.wrap(bytes).getInt();
        return new LogEntry(
                positionOf(Arrays.copyOfRange(bytes, Integer.BYTES, afterId)),
                Arrays.copyOfRange(bytes, afterId + Integer.BYTES, bytes.length));
    }

    private static byte[] idOf(LogPosition position) {
        return new MessageIdData()
                .setLedgerId(position.ledgerId())
                .setEntryId(position.entryId())
                .toByteArray();
    }

    static LogPosition positionOf(byte[] messageId) {
        MessageIdData id = new MessageIdData();
        id.parseFrom(messageId);
        return new LogPosition(id.getLedgerId(), id.getEntryId());
    }
}
