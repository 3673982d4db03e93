package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckerTest {

    private static final String TOPIC = Application.TOPICS.get(0);

    private final List<Event> history = new ArrayList<>();

    @Test
    void acceptsWhatIsLeftAfterCommitsAndAborts() {
        sent(TOPIC, 0, 1, 2);
        acknowledged("commits", 0);
        committed("commits");
        acknowledged("aborts", 1);
        assertThat(check(Application.SINGLE, 1, 2)).isEmpty();
    }

    @Test
    void findsAnAcknowledgedMessageThatIsDeliveredAgain() {
        sent(TOPIC, 0, 1);
        acknowledged("commits", 0);
        committed("commits");
        assertThat(check(Application.SINGLE, 0, 1)).containsExactly(Rule.DELIVERED_AGAIN);
    }

    @Test
    void doesNotLookForADuplicateAtThePositionOfItsReceipt() {
        add(What.SENT, Application.RESULTS, new MessageKey(-1, -1, 0), "commits");
        committed("commits");
        assertThat(checkResults(Map.of(new MessageKey(1, 0, 0), "commits value")))
                .isEmpty();
    }

    @Test
    void findsALostMessage() {
        sent(TOPIC, 0, 1);
        acknowledged("aborts", 1);
        assertThat(check(Application.SINGLE, 0)).containsExactly(Rule.LOST);
    }

    @Test
    void findsAMessageThatTwoTransactionsHaveAcknowledged() {
        sent(TOPIC, 0);
        acknowledged("first", 0);
        committed("first");
        acknowledged("second", 0);
        committed("second");
        assertThat(check(Application.SINGLE)).containsExactly(Rule.ACKNOWLEDGED_TWICE);
    }

    @Test
    void acceptsEitherOutcomeOfACommitWithoutAnswer() {
        sent(TOPIC, 0, 1);
        acknowledged("unknown", 0);
        acknowledged("unknown", 1);
        add(What.COMMITTING, null, null, "unknown");
        assertThat(check(Application.SINGLE)).isEmpty();
        assertThat(check(Application.SINGLE, 0, 1)).isEmpty();
        assertThat(check(Application.SINGLE, 1)).containsExactly(Rule.HALF_COMMITTED);
    }

    @Test
    void findsEachHalfCommittedTransactionIfSubscriptionsAreCheckedAtTheSameTime() {
        int transactions = 20_000;
        for (int i = 0; i < transactions; i++) {
            acknowledged("unknown-" + i, i);
            add(What.SENT, Application.RESULTS, new MessageKey(1, i, 0), "unknown-" + i);
            add(What.COMMITTING, null, null, "unknown-" + i);
        }
        Checker checker = new Checker(history);

        CompletableFuture<?> results =
                CompletableFuture.runAsync(() -> checker.check(Application.RESULTS, "reader", Map.of()));
        checker.check(TOPIC, Application.SINGLE, Map.of());
        results.join();

        assertThat(checker.checkUnknown().size()).isEqualTo(transactions);
    }

    @Test
    void findsMessagesBeforeACommittedCumulativeAcknowledgement() {
        sent(TOPIC, 0, 1, 2);
        acknowledgedUpTo("commits", 1);
        committed("commits");
        acknowledgedUpTo("aborts", 2);
        assertThat(check(Application.CUMULATIVE, 2)).isEmpty();
        assertThat(check(Application.CUMULATIVE, 1, 2)).containsExactly(Rule.DELIVERED_AGAIN);
        assertThat(check(Application.CUMULATIVE)).containsExactly(Rule.LOST);
    }

    @Test
    void findsResultsThatAreLostOrOfAnAbortedTransaction() {
        add(What.SENT, Application.RESULTS, new MessageKey(1, 0, 0), "commits");
        committed("commits");
        add(What.SENT, Application.RESULTS, new MessageKey(1, 1, 0), "aborts");
        assertThat(checkResults(Map.of(new MessageKey(1, 0, 0), "commits a"))).isEmpty();
        assertThat(checkResults(Map.of())).containsExactly(Rule.RESULT_LOST);
        assertThat(checkResults(Map.of(new MessageKey(1, 0, 0), "commits a", new MessageKey(1, 1, 0), "aborts b")))
                .containsExactly(Rule.RESULT_OF_ABORTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {Application.SINGLE, Application.CUMULATIVE})
    void findsAnAcknowledgedMessageOnALaterConnection(String subscription) {
        acknowledged("commits", 0);
        acknowledgedUpTo("commits", 1);
        connected(subscription);
        committed("commits");
        received(subscription, 0);
        connected(subscription);
        received(subscription, 2);
        assertThat(checkReceived()).isEmpty();

        received(subscription, 0);
        assertThat(checkReceived()).containsExactly(Rule.DELIVERED_AGAIN);
    }

    @Test
    void findsASkippedMessageBeforeACumulativeAcknowledgement() {
        sent(TOPIC, 0, 1, 2, 3);
        connected(Application.CUMULATIVE);
        received(Application.CUMULATIVE, 0);
        received(Application.CUMULATIVE, 2);
        acknowledgedUpTo("commits", 2);
        assertThat(checkReceived()).isEmpty();

        committed("commits");
        assertThat(checkReceived()).containsExactly(Rule.LOST);
    }

    @Test
    void blamesAStockBrokerOnlyForTheRestOfABatchThatItCanHaveReplayed() {
        sent(TOPIC, 0, 1);
        add(What.SENT, TOPIC, new MessageKey(1, 0, 1), null);
        long before = history.size();
        acknowledgedUpTo("commits", 0);
        committed("commits");
        List<Violation> lost = new Checker(history).check(TOPIC, Application.CUMULATIVE, Map.of());

        assertThat(lost)
                .map(new KnownDefects(history, history.size())::causeOf)
                .containsExactly(Optional.of(KnownDefects.Defect.REST_OF_BATCH), Optional.empty());
        assertThat(lost).map(new KnownDefects(history, before)::causeOf).containsOnly(Optional.empty());
    }

    @Test
    void blamesPulsarForABatchThatArrivesAfterItsLastCommit() {
        committedOneOfABatch(0);
        connected(Application.SINGLE);
        receivedOfBatch(1);
        committedOfBatch(1);
        receivedOfBatch(0);

        assertThat(causesOfRedeliveries()).containsExactly(Optional.of(KnownDefects.Defect.WHOLE_BATCH));
    }

    @Test
    void doesNotBlamePulsarForABatchThatArrivesBeforeItsLastCommit() {
        committedOneOfABatch(1);
        connected(Application.SINGLE);
        receivedOfBatch(0);
        committedOfBatch(0);
        receivedOfBatch(1);

        assertThat(causesOfRedeliveries()).containsExactly(Optional.empty());
    }

    @Test
    void doesNotBlamePulsarForABatchThatIsStillOpenOrWasCompleteBeforeTheConnection() {
        committedOneOfABatch(0);
        connected(Application.SINGLE);
        receivedOfBatch(0);
        committedOfBatch(1);
        connected(Application.SINGLE);
        receivedOfBatch(0);

        assertThat(causesOfRedeliveries()).containsExactly(Optional.empty(), Optional.empty());
    }

    /** Sends a batch of two messages, and commits one of them. */
    private void committedOneOfABatch(int index) {
        add(What.SENT, TOPIC, new MessageKey(1, 0, 0), null);
        add(What.SENT, TOPIC, new MessageKey(1, 0, 1), null);
        committedOfBatch(index);
    }

    private void committedOfBatch(int index) {
        String transaction = "commits " + index;
        add(What.ACKNOWLEDGED, Event.subscription(TOPIC, Application.SINGLE), new MessageKey(1, 0, index), transaction);
        committed(transaction);
    }

    private void receivedOfBatch(int index) {
        add(What.RECEIVED, Event.subscription(TOPIC, Application.SINGLE), new MessageKey(1, 0, index), null);
    }

    private List<Optional<KnownDefects.Defect>> causesOfRedeliveries() {
        return new Checker(history)
                .checkReceived().stream()
                        .map(new KnownDefects(history, 0)::causeOf)
                        .toList();
    }

    private void connected(String subscription) {
        add(What.CONNECTED, Event.subscription(TOPIC, subscription), null, null);
    }

    private void received(String subscription, long entry) {
        add(What.RECEIVED, Event.subscription(TOPIC, subscription), new MessageKey(1, entry, 0), null);
    }

    private List<Rule> checkReceived() {
        return new Checker(history)
                .checkReceived().stream().map(Violation::rule).toList();
    }

    private void sent(String topic, long... entries) {
        for (long entry : entries) {
            add(What.SENT, topic, new MessageKey(1, entry, 0), null);
        }
    }

    private void acknowledged(String transaction, long entry) {
        add(What.ACKNOWLEDGED, Event.subscription(TOPIC, Application.SINGLE), new MessageKey(1, entry, 0), transaction);
    }

    private void acknowledgedUpTo(String transaction, long entry) {
        add(
                What.ACKNOWLEDGED_UP_TO,
                Event.subscription(TOPIC, Application.CUMULATIVE),
                new MessageKey(1, entry, 0),
                transaction);
    }

    private void committed(String transaction) {
        add(What.COMMITTING, null, null, transaction);
        add(What.COMMITTED, null, null, transaction);
    }

    private void add(What what, String where, MessageKey message, String transaction) {
        history.add(new Event(history.size(), what, where, message, null, transaction, 0));
    }

    private List<Rule> check(String subscription, long... delivered) {
        Map<MessageKey, String> messages = new TreeMap<>();
        Arrays.stream(delivered).forEach(entry -> messages.put(new MessageKey(1, entry, 0), "value"));
        return rules(TOPIC, subscription, messages);
    }

    private List<Rule> checkResults(Map<MessageKey, String> delivered) {
        return rules(Application.RESULTS, "reader", delivered);
    }

    private List<Rule> rules(String topic, String subscription, Map<MessageKey, String> delivered) {
        Checker checker = new Checker(history);
        List<Violation> violations = new ArrayList<>(checker.check(topic, subscription, delivered));
        violations.addAll(checker.checkUnknown());
        return violations.stream().map(Violation::rule).toList();
    }
}
