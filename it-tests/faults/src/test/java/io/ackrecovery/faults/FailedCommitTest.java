package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.faults.KnownDefects.Defect;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClientException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which answers to a commit break a rule, and which of those a defect of Pulsar explains. */
class FailedCommitTest {

    private static final String TRANSACTION = "(1,7)";
    private static final Map<MessageKey, String> RESULT = Map.of(new MessageKey(1, 0, 0), TRANSACTION + " value");

    private final List<Event> history = new ArrayList<>(List.of(event(10, What.COMMITTING, TRANSACTION)));

    @Test
    void onlyAFailureThatEndsTheTransactionInTheClientIsDefinite() {
        assertThat(Stream.of(
                        new TransactionCoordinatorClientException.TransactionNotFoundException("ended"),
                        new TransactionCoordinatorClientException.InvalidTxnStatusException("ended"),
                        new PulsarClientException.TransactionHasOperationFailedException()))
                .allMatch(Commits::isDefinite)
                .allMatch(failure -> Commits.isDefinite(new CompletionException(failure)));
        assertThat(Stream.of(
                        new PulsarClientException.TimeoutException("no answer"),
                        new TransactionCoordinatorClientException("a topic has failed to load")))
                .noneMatch(Commits::isDefinite);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # answer      | delivered | broken
            COMMIT_FAILED | true      | RESULT_OF_FAILED_COMMIT
            COMMIT_FAILED | false     |
            COMMITTED     | true      |
                          | true      |
                          | false     |
            """)
    void onlyTheResultOfAFailedCommitMustNotBeDelivered(What answer, boolean delivered, Rule broken) {
        if (answer != null) {
            history.add(event(20, answer, TRANSACTION));
        }
        history.add(event(20, What.COMMIT_FAILED, "(1,8)"));

        assertThat(new Checker(history).checkAnswers("reader", delivered ? RESULT : Map.of()))
                .extracting(Violation::rule)
                .isEqualTo(Stream.ofNullable(broken).toList());
    }

    /** The commit is requested at second 10 and fails at second 20. The lines are those of Pulsar 4 and 5. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # reconnected | second | line of a broker                                                           | cause
                          | 15     | Added new transaction meta store TransactionCoordinatorID(id=1)            | REPEATED_COMMIT
                          | 15     | Added new transaction meta store {tcId=TransactionCoordinatorID(id=1)}     | REPEATED_COMMIT
                          | 9      | Added new transaction meta store TransactionCoordinatorID(id=1)            |
                          | 21     | Added new transaction meta store TransactionCoordinatorID(id=1)            |
                          | 15     | Added new transaction meta store TransactionCoordinatorID(id=0)            |
                          | 15     | Added new transaction meta store TransactionCoordinatorID(id=11)           |
                          | 15     | Removed and closed transaction meta store TransactionCoordinatorID(id=1)   |
                          | 15     | Ending transaction (1,7) again, which the broker had given up              |
                          | 15     | Transaction pending ack handle low water mark success {txnId=(1,7)}        |
            (1,7)         | 15     | another line                                                               | REPEATED_COMMIT
            (1,8)         | 15     | another line                                                               |
            """)
    void onlyASecondAttemptByPulsarExplainsIt(String reconnected, int second, String line, Defect cause) {
        if (reconnected != null) {
            history.add(event(20, What.RECONNECTED, reconnected));
        }
        history.add(event(20, What.COMMIT_FAILED, TRANSACTION));
        KnownDefects defects = new KnownDefects(history, 0);
        defects.read("broker-1", Stream.of(Instant.ofEpochSecond(second) + " INFO Service " + line));

        assertThat(new Checker(history).checkAnswers("reader", RESULT))
                .singleElement()
                .extracting(violation -> defects.causeOf(violation).orElse(null))
                .isEqualTo(cause);
    }

    @Test
    void aSecondAttemptExplainsNoOtherViolation() {
        history.add(event(20, What.RECONNECTED, TRANSACTION));
        history.add(event(20, What.COMMIT_FAILED, TRANSACTION));

        assertThat(new KnownDefects(history, 0).causeOf(new Violation(Rule.HALF_COMMITTED, "", "", TRANSACTION)))
                .isEmpty();
    }

    private static Event event(int second, What what, String transaction) {
        return new Event(second * 1_000L, what, null, null, null, transaction, 0);
    }
}
