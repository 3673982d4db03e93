package io.ackrecovery.it.support;

import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.common.naming.TopicName;

/** Writes seven logs of subscriptions that are not loaded, each damaged in a different way. Blocking. */
public final class DamagedLogs {

    private static final int ENTRIES = 50;
    private static final int PER_LEDGER = 20;
    private static final int MIDDLE = 25;

    /**
     * Why a log cannot load.
     *
     * @param entry null when a whole ledger is lost
     */
    public record Expected(String kind, long ledger, Long entry) {
        private static Expected at(String kind, Position position) {
            return new Expected(kind, position.getLedgerId(), position.getEntryId());
        }
    }

    private final RunningBroker broker;
    private final BookKeeper client;
    private final String topic;
    private final Map<String, Expected> expected = new LinkedHashMap<>();

    private DamagedLogs(RunningBroker broker, String topic) {
        this.broker = broker;
        this.client = broker.broker().getBookKeeperClient();
        this.topic = topic;
    }

    /**
     * Writes and damages the logs of existing subscriptions. Ledgers must have one copy on two bookies.
     *
     * @param subscriptions seven names
     * @return the expected failures, by subscription
     */
    public static Map<String, Expected> write(RunningBroker broker, String topic, List<String> subscriptions)
            throws Exception {
        DamagedLogs logs = new DamagedLogs(broker, topic);
        logs.loseLedger(subscriptions.get(0), 0);
        logs.loseLedger(subscriptions.get(1), MIDDLE);
        logs.loseLedger(subscriptions.get(2), ENTRIES - 1);
        logs.loseEntry(subscriptions.get(3));
        logs.breakDigests(subscriptions.get(4));
        logs.writeMalformedEntry(subscriptions.get(5));
        logs.writeForeignLedger(subscriptions.get(6));
        return logs.expected;
    }

    private List<Position> write(String subscription, Stream<byte[]> entries) throws Exception {
        return SubscriptionLogs.write(broker.broker(), topic, subscription, PER_LEDGER, entries);
    }

    private void loseLedger(String subscription, int withEntry) throws Exception {
        long lost = write(subscription, Acks.distinct(ENTRIES)).get(withEntry).getLedgerId();
        client.deleteLedger(lost);
        expected.put(subscription, new Expected("LedgerLost", lost, null));
    }

    private void loseEntry(String subscription) throws Exception {
        Position lost = write(subscription, Acks.distinct(ENTRIES)).get(MIDDLE);
        LedgerDamage.loseEntry(client, lost.getLedgerId(), lost.getEntryId());
        expected.put(subscription, Expected.at("EntryLost", lost));
    }

    private void breakDigests(String subscription) throws Exception {
        Position first = write(subscription, Acks.distinct(ENTRIES)).get(PER_LEDGER);
        LedgerDamage.breakDigests(client, first.getLedgerId());
        expected.put(subscription, Expected.at("DigestMismatch", first));
    }

    private void writeMalformedEntry(String subscription) throws Exception {
        Stream<byte[]> entries = Stream.concat(
                Acks.distinct(MIDDLE), Stream.concat(Stream.of("malformed".getBytes()), Acks.distinct(1)));
        Position malformed = write(subscription, entries).get(MIDDLE);
        expected.put(subscription, Expected.at("MalformedEntry", malformed));
    }

    /** Writes a managed ledger that has the log's name, but another cursor and other entries. */
    private void writeForeignLedger(String subscription) throws Exception {
        ManagedLedger foreign = broker.broker()
                .getDefaultManagedLedgerFactory()
                .open(
                        SubscriptionLogs.name(topic, subscription),
                        broker.broker()
                                .getBrokerService()
                                .getManagedLedgerConfig(TopicName.get(topic))
                                .get());
        foreign.openCursor("other");
        Position message = foreign.addEntry("a message".getBytes());
        foreign.close();
        expected.put(subscription, Expected.at("MalformedEntry", message));
    }
}
