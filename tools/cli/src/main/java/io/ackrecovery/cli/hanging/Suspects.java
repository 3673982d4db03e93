package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The transactions and coordinators to look at. Thread-safe. */
public final class Suspects {

    /** A transaction counts once for each log that has it. */
    private static final int LIMIT = 100_000;

    private final int limit;
    private final Map<TxnId, List<ParticipantId>> open = new HashMap<>();
    private final Set<Long> searched = new HashSet<>();
    private final Set<Long> unreadable = new HashSet<>();
    private final Set<String> notKnown = new TreeSet<>();
    private int size;

    public Suspects() {
        this(LIMIT);
    }

    Suspects(int limit) {
        this.limit = limit;
    }

    /** Adds a log that was read to its end. Ignores logs that no broker loads. */
    public synchronized void addRead(FoundLog log, List<OpenTransaction> transactions) {
        coordinatorOf(log).ifPresent(searched::add);
        log.topic().ifPresent(topic -> {
            ParticipantId participant = new ParticipantId(
                    topic, log.subscription().map(FoundLog.Subscription::name).orElse(null));
            transactions.forEach(transaction -> add(transaction.txnId(), List.of(participant)));
        });
    }

    /** Adds a log that could not be read to its end. */
    public synchronized void addUnread(FoundLog log) {
        coordinatorOf(log).ifPresent(unreadable::add);
        if (log.topic().isPresent()) {
            notKnown.add("transactions in the topics and subscriptions whose logs were not read completely");
        }
    }

    /** Adds a topic with entries that could not be decoded. */
    public synchronized void addUndecoded() {
        notKnown.add("transactions in the topics that have " + TopicEntries.UNDECODED);
    }

    private static Optional<Long> coordinatorOf(FoundLog log) {
        return Optional.of(log.name().substring(log.name().lastIndexOf('_') + 1))
                .filter(id -> log.kind() == LogKind.COORDINATOR && !log.isForeign() && id.matches("\\d{1,18}"))
                .map(Long::valueOf);
    }

    /** Returns false if the transaction does not fit within {@link #LIMIT}. */
    synchronized boolean add(TxnId transaction, List<ParticipantId> openIn) {
        if (size >= limit) {
            notKnown.add(
                    "open transactions beyond the first " + limit + "; audit fewer logs, with a filter or --shard");
            return false;
        }
        size += Math.max(1, openIn.size());
        open.computeIfAbsent(transaction, first -> new ArrayList<>(1)).addAll(openIn);
        return true;
    }

    /** Whether a transaction is a suspect. A late transaction becomes one if its coordinator's log was added. */
    synchronized boolean admit(TxnId transaction, boolean isLate) {
        return open.containsKey(transaction)
                || isLate && searched.contains(transaction.mostBits()) && add(transaction, List.of());
    }

    synchronized List<Long> coordinators() {
        Set<Long> all = new TreeSet<>(searched);
        all.addAll(unreadable);
        open.keySet().forEach(transaction -> all.add(transaction.mostBits()));
        return List.copyOf(all);
    }

    synchronized boolean isUnreadable(long coordinator) {
        return unreadable.contains(coordinator);
    }

    /** Each transaction with the participants in which it was open. */
    synchronized Map<TxnId, List<ParticipantId>> transactions() {
        return new TreeMap<>(open);
    }

    synchronized List<String> notKnown() {
        return List.copyOf(notKnown);
    }
}
