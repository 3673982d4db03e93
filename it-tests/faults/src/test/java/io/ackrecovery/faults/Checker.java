package io.ackrecovery.faults;

import io.ackrecovery.faults.Event.What;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares what the subscriptions deliver after all transactions have ended with what the application was told. A message with an unknown
 * outcome can have been stored or not, and a transaction with an unknown outcome must have taken effect as a whole or not at all.
 */
final class Checker {

    /** What an application can rely on. */
    enum Rule {
        /** A message is delivered again although a committed transaction has acknowledged it. */
        DELIVERED_AGAIN,
        /** A message is not delivered although no committed transaction has acknowledged it. */
        LOST,
        /** Two committed transactions have acknowledged the same message. */
        ACKNOWLEDGED_TWICE,
        /** A message that was sent in a committed transaction is not delivered. */
        RESULT_LOST,
        /** A message that was sent in an aborted transaction is delivered. */
        RESULT_OF_ABORTED,
        /** A message is delivered although the commit of its transaction has failed for good. The application would send it again. */
        RESULT_OF_FAILED_COMMIT,
        /** Only a part of a transaction has taken effect. */
        HALF_COMMITTED,
        /** A coordinator has given two transactions the same id. */
        ID_ASSIGNED_TWICE,
        /** A transaction does not end. */
        ENDLESS_TRANSACTION,
        /** A consumer is not accepted although all servers run. */
        NOT_SUBSCRIBED,
        /** A subscription refuses the cumulative acknowledgement of a transaction although all others have ended. */
        ACKNOWLEDGEMENT_REFUSED,
        /** A request of a {@link PatientClient} fails or gets no answer although all servers work. */
        NOT_SERVED,
        /** A lost ledger is not reported with its number. */
        LOSS_NOT_REPORTED,
        /** A recovery stops although its log has lost nothing. */
        NEEDLESS_STOP,
        /** The plug-in or one of Pulsar's classes for transactions throws an exception that points to a bug. */
        UNEXPECTED_EXCEPTION
    }

    /**
     * @param transaction that was not treated as it should, or null
     * @param received the message that the application got again; null for all other violations
     * @param missing the message that a subscription does not deliver at the end; null for all other violations
     */
    record Violation(Rule rule, String where, String detail, String transaction, Event received, MessageKey missing) {

        Violation(Rule rule, String where, String detail, String transaction) {
            this(rule, where, detail, transaction, null, null);
        }

        Violation seen(String when) {
            return new Violation(rule, where, detail + ", " + when, transaction, received, missing);
        }
    }

    private final List<Event> history;
    private final Map<String, Set<MessageKey>> sent = new HashMap<>();
    /** By transaction: when the application got the answer to its commit. */
    private final Map<String, Long> committed = new HashMap<>();
    /** Transactions whose commit was not confirmed. */
    private final Set<String> unknown = new HashSet<>();
    /** Those of them whose commit has failed for good. */
    private final Set<String> failed = new HashSet<>();
    /** By subscription and message: the committed and unknown transactions that have acknowledged it. */
    private final Map<String, Map<MessageKey, List<String>>> acknowledged = new HashMap<>();
    /** By subscription and transaction: the last message of a cumulative acknowledgement. */
    private final Map<String, Map<String, MessageKey>> upTo = new HashMap<>();
    /** The messages that committed transactions have sent. */
    private final Map<String, Map<MessageKey, String>> results = new HashMap<>();
    /** By unknown transaction: whether its parts have taken effect. */
    private final Map<String, Set<Boolean>> effects = new TreeMap<>();

    Checker(List<Event> history) {
        this.history = history;
        for (Event event : history) {
            if (event.what() == What.COMMITTING) {
                unknown.add(event.transaction());
            } else if (event.what() == What.COMMITTED) {
                committed.put(event.transaction(), event.at());
            } else if (event.what() == What.COMMIT_FAILED) {
                failed.add(event.transaction());
            }
        }
        unknown.removeAll(committed.keySet());
        history.forEach(this::add);
    }

    private void add(Event event) {
        if (event.what() == What.SENT && event.message().ledger() < 0) {
            // Deduplication confirms a repeated message without its position.
            return;
        }
        boolean effective = committed.containsKey(event.transaction()) || unknown.contains(event.transaction());
        if (event.what() == What.SENT && event.transaction() == null) {
            sent.computeIfAbsent(event.where(), topic -> new TreeSet<>()).add(event.message());
        } else if (event.what() == What.SENT && effective) {
            results.computeIfAbsent(event.where(), topic -> new TreeMap<>()).put(event.message(), event.transaction());
        } else if (event.what() == What.ACKNOWLEDGED && effective) {
            acknowledged
                    .computeIfAbsent(event.where(), subscription -> new TreeMap<>())
                    .computeIfAbsent(event.message(), message -> new ArrayList<>())
                    .add(event.transaction());
        } else if (event.what() == What.ACKNOWLEDGED_UP_TO && effective) {
            upTo.computeIfAbsent(event.where(), subscription -> new TreeMap<>())
                    .put(event.transaction(), event.message());
        }
    }

    /** The messages that this subscription must deliver. */
    Set<MessageKey> expected(String topic, String subscription) {
        String where = Event.subscription(topic, subscription);
        Map<MessageKey, List<String>> acks = acknowledged.getOrDefault(where, Map.of());
        MessageKey last = upTo.getOrDefault(where, Map.of()).values().stream()
                .max(MessageKey::compareTo)
                .orElse(new MessageKey(-1, -1, -1));
        Set<MessageKey> expected = new TreeSet<>(sent.getOrDefault(topic, Set.of()));
        expected.removeIf(message -> acks.containsKey(message) || message.compareTo(last) <= 0);
        results.getOrDefault(topic, Map.of()).forEach((message, transaction) -> {
            if (committed.containsKey(transaction)) {
                expected.add(message);
            }
        });
        return expected;
    }

    /**
     * Checks one subscription. Several threads may do so at the same time.
     *
     * @param delivered the messages with their values; the value of a message that was sent in a transaction begins with the transaction
     */
    List<Violation> check(String topic, String subscription, Map<MessageKey, String> delivered) {
        String where = Event.subscription(topic, subscription);
        List<Violation> violations = new ArrayList<>();
        boolean isResult = topic.equals(Application.RESULTS);
        for (MessageKey message : expected(topic, subscription)) {
            if (!delivered.containsKey(message)) {
                String transaction = isResult ? results.get(topic).get(message) : splitBatch(where, message);
                Rule rule = isResult ? Rule.RESULT_LOST : Rule.LOST;
                violations.add(new Violation(rule, where, message.toString(), transaction, null, message));
            }
        }
        if (isResult) {
            checkResults(where, topic, delivered, violations);
        }
        acknowledged.getOrDefault(where, Map.of()).forEach((message, transactions) -> {
            List<String> certain = transactions.stream()
                    .filter(committed::containsKey)
                    .distinct()
                    .toList();
            if (certain.size() > 1) {
                violations.add(
                        new Violation(Rule.ACKNOWLEDGED_TWICE, where, message + " by " + certain, certain.get(0)));
            }
            if (!certain.isEmpty() && delivered.containsKey(message)) {
                violations.add(new Violation(Rule.DELIVERED_AGAIN, where, message.toString(), certain.get(0)));
            }
            if (certain.isEmpty() && transactions.size() == 1) {
                addEffect(transactions.get(0), !delivered.containsKey(message));
            }
        });
        upTo.getOrDefault(where, Map.of()).entrySet().stream()
                .filter(ack -> committed.containsKey(ack.getKey()))
                .max(Map.Entry.comparingByValue())
                .ifPresent(last -> delivered.keySet().stream()
                        .filter(message -> message.compareTo(last.getValue()) <= 0)
                        .forEach(message -> violations.add(new Violation(
                                Rule.DELIVERED_AGAIN, where, message + " before " + last.getValue(), last.getKey()))));
        return violations;
    }

    private void checkResults(
            String where, String topic, Map<MessageKey, String> delivered, List<Violation> violations) {
        delivered.forEach((message, value) -> {
            String transaction = senderOf(value);
            if (!committed.containsKey(transaction) && !unknown.contains(transaction)) {
                violations.add(new Violation(Rule.RESULT_OF_ABORTED, where, message.toString(), transaction));
            }
        });
        results.getOrDefault(topic, Map.of()).forEach((message, transaction) -> {
            if (unknown.contains(transaction)) {
                addEffect(transaction, delivered.containsKey(message));
            }
        });
    }

    /** Compares the answers to commits with the results that a subscription delivers. It does not apply if an operator has ended transactions. */
    List<Violation> checkAnswers(String subscription, Map<MessageKey, String> delivered) {
        String where = Event.subscription(Application.RESULTS, subscription);
        return delivered.entrySet().stream()
                .filter(result -> failed.contains(senderOf(result.getValue())))
                .map(result -> new Violation(
                        Rule.RESULT_OF_FAILED_COMMIT, where, result.getKey().toString(), senderOf(result.getValue())))
                .toList();
    }

    private static String senderOf(String result) {
        return result.substring(0, result.indexOf(' '));
    }

    private synchronized void addEffect(String transaction, boolean tookEffect) {
        effects.computeIfAbsent(transaction, unused -> new HashSet<>()).add(tookEffect);
    }

    /** Checks the transactions with an unknown outcome. Call this after {@link #check} for all subscriptions. */
    synchronized List<Violation> checkUnknown() {
        return effects.entrySet().stream()
                .filter(effect -> effect.getValue().size() > 1)
                .map(effect -> new Violation(Rule.HALF_COMMITTED, "transaction", "its parts differ", effect.getKey()))
                .toList();
    }

    /**
     * Checks what the application received during the faults, because later acknowledgements can hide a mistake. A message that was already on its
     * way may arrive after the commit that acknowledges it, but not on a connection that was opened later.
     */
    List<Violation> checkReceived() {
        List<Violation> violations = new ArrayList<>();
        Map<String, Long> connected = new HashMap<>();
        Map<String, Set<MessageKey>> received = new HashMap<>();
        for (Event event : history) {
            if (event.what() == What.CONNECTED) {
                connected.put(event.where(), event.at());
            } else if (event.what() == What.RECEIVED) {
                received.computeIfAbsent(event.where(), where -> new HashSet<>())
                        .add(event.message());
                firstCommit(event.where(), event.message())
                        .filter(transaction -> committed.get(transaction) < connected.get(event.where()))
                        .ifPresent(transaction -> violations.add(new Violation(
                                Rule.DELIVERED_AGAIN,
                                event.where(),
                                "%s at %tT".formatted(event.message(), event.at()),
                                transaction,
                                event,
                                null)));
            }
        }
        sent.forEach((topic, messages) -> {
            String where = Event.subscription(topic, Application.CUMULATIVE);
            for (MessageKey message : messages) {
                if (!received.getOrDefault(where, Set.of()).contains(message)
                        && firstCommit(where, message).isPresent()) {
                    violations.add(
                            new Violation(Rule.LOST, where, message + " was skipped", splitBatch(where, message)));
                }
            }
        });
        return violations;
    }

    /** The last transaction whose cumulative acknowledgement ends before this message, in the same batch; null if there is none. */
    private String splitBatch(String where, MessageKey message) {
        return upTo.getOrDefault(where, Map.of()).entrySet().stream()
                .filter(ack -> ack.getValue().compareTo(message.firstOfBatch()) >= 0
                        && ack.getValue().compareTo(message) < 0)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    /** The first committed transaction that has acknowledged this message. */
    private Optional<String> firstCommit(String where, MessageKey message) {
        Stream<String> single = acknowledged.getOrDefault(where, Map.of()).getOrDefault(message, List.of()).stream();
        Stream<String> cumulative = upTo.getOrDefault(where, Map.of()).entrySet().stream()
                .filter(ack -> ack.getValue().compareTo(message) >= 0)
                .map(Map.Entry::getKey);
        return Stream.concat(single, cumulative)
                .filter(committed::containsKey)
                .min(Comparator.comparing(committed::get));
    }

    /** What was checked, to show that it was not nothing. */
    String summary() {
        return "%,d messages, %,d transactions committed, %d failed, %d with an unknown outcome"
                .formatted(
                        sent.values().stream().mapToInt(Set::size).sum(),
                        committed.size(),
                        failed.size(),
                        unknown.size() - failed.size());
    }
}
