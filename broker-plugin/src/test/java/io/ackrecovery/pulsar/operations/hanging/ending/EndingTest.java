package io.ackrecovery.pulsar.operations.hanging.ending;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.Examination;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionEvidence;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of an operator's command, and their order. */
class EndingTest {

    private static final TxnID ID = new TxnID(0, 7);
    private static final Participant INPUT = new Participant("input", "sub", "is ready", false);
    private static final Participant OUTPUT = new Participant("output", null, "is ready", false);

    private final List<String> steps = new ArrayList<>();
    private final List<Participant> listed = new ArrayList<>(List.of(INPUT, OUTPUT));
    private final List<Participant> unlisted = new ArrayList<>();
    private final Participants participants = mock(Participants.class);
    private final Coordinators coordinators = mock(Coordinators.class);
    private final StoredDecisions decisions = mock(StoredDecisions.class);
    private Optional<Decision> stored = Optional.empty();
    private String failing = "";
    private boolean giveUp;

    EndingTest() {
        TransactionMetadataStoreService service = mock(TransactionMetadataStoreService.class);
        when(service.updateTxnStatus(any(), any(), any(), anyBoolean()))
                .thenAnswer(call -> step(call.<TxnStatus>getArgument(1).name()));
        PulsarService broker = mock(PulsarService.class);
        when(broker.getTransactionMetadataStoreService()).thenReturn(service);
        when(coordinators.broker()).thenReturn(broker);
        when(coordinators.exists(0)).thenReturn(completedFuture(true));
        when(coordinators.stats(0)).thenReturn(completedFuture(Optional.empty()));
        when(participants.broker()).thenReturn(broker);
        when(participants.of(any(), anyInt())).thenReturn(completedFuture(listed));
        when(participants.register(any(), any()))
                .thenAnswer(call -> step("register").thenRun(() -> listed.add(call.getArgument(1))));
        when(participants.end(any(), any(), any()))
                .thenAnswer(call -> step(call.<Decision>getArgument(2) + ":"
                        + call.<Participant>getArgument(1).topic()));
        when(decisions.putIfAbsent(any(), any()))
                .thenAnswer(call -> step("store").thenApply(done -> stored.orElse(call.getArgument(1))));
        when(decisions.replace(any(), any())).thenAnswer(call -> step("replace"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OPEN       | IN_DOUBT SEARCHED_ALL           | COMMIT | store COMMITTING commit:output commit:input COMMITTED
            OPEN       | IN_DOUBT SEARCHED_ALL           | ABORT  | store ABORTING abort:output abort:input ABORTED
            OPEN       | IN_DOUBT SEARCHED_ALL ACKS_LATE | COMMIT | store abort:input COMMITTING commit:output abort:input COMMITTED
            COMMITTING | COMMITTING                      | COMMIT | store commit:output commit:input COMMITTED
            COMMITTING | COMMITTING                      | ABORT  | 409
            OPEN       | IN_DOUBT                        | ABORT  | 409
            OPEN       | RUNNING                         | ABORT  | 409
            """)
    void theDecisionIsStoredFirstAndResultsPrecedeTheirInputs(
            TxnStatus status, String facts, Decision decision, String expected) {
        assertThat(run(here(status), facts, decision)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FORGOTTEN      | FORGOTTEN                    | ''
            NEVER_ASSIGNED | NEVER_ASSIGNED               | 409
            NEVER_ASSIGNED | NEVER_ASSIGNED MESSAGES_OPEN | 409
            """)
    void anIdThatIsMistypedOrMayStillBeAssignedGetsNoDecision(Fact how, String facts, String expected) {
        assertThat(run(new CoordinatorAnswer.Forgotten(how, new TransactionCounter(3)), facts, Decision.COMMIT))
                .isEqualTo(expected);
    }

    @Test
    void nothingHappensWithoutAnAnswerOfTheCoordinator() {
        assertThat(run(new CoordinatorAnswer.NotKnown("down"), "COMMITTING", Decision.COMMIT))
                .isEqualTo("503");
    }

    @Test
    void aConcurrentDecisionWins() {
        stored = Optional.of(Decision.ABORT);

        assertThat(commitInDoubt()).isEqualTo("store 409");
    }

    @Test
    void theCoordinatorsRecordReplacesAWrongDecision() {
        stored = Optional.of(Decision.ABORT);

        assertThat(run(here(TxnStatus.COMMITTING), "COMMITTING OPERATOR_ABORT", Decision.COMMIT))
                .startsWith("store replace commit:output");
    }

    @Test
    void aTopicThatFailsKeepsTheInputsAndTheCoordinatorsRecord() {
        failing = "commit:output";

        assertThat(commitInDoubt()).isEqualTo("store COMMITTING commit:output 503");
    }

    @Test
    void aParticipantWhoseRecordIsLostIsRegisteredBeforeTheCommit() {
        listed.remove(OUTPUT);
        unlisted.add(OUTPUT);

        assertThat(commitInDoubt()).isEqualTo("store register COMMITTING commit:output commit:input COMMITTED");
    }

    @Test
    void aDeletedTopicMustBeGivenUp() {
        listed.add(new Participant("deleted", null, "was deleted", true));
        failing = "commit:deleted";
        assertThat(commitInDoubt()).isEqualTo("409");

        giveUp = true;
        assertThat(commitInDoubt()).endsWith("COMMITTED");
    }

    private String commitInDoubt() {
        return run(here(TxnStatus.OPEN), "IN_DOUBT SEARCHED_ALL", Decision.COMMIT);
    }

    /** Returns the steps, and the status of a refusal. */
    private String run(CoordinatorAnswer answer, String facts, Decision decision) {
        TransactionEvidence evidence = new TransactionEvidence(
                Stream.of(facts.split(" ")).map(Fact::valueOf).collect(Collectors.toSet()),
                List.copyOf(listed),
                List.of());
        EvidenceSearch search = new EvidenceSearch(
                new PulsarCalls(Runnable::run, Duration.ofMinutes(1)),
                null,
                participants,
                decisions,
                LossPreviews.NONE,
                id -> completedFuture(answer),
                1);
        Ending ending = new Ending(
                new Examination(ID, answer, evidence),
                new TransactionRequest(List.of(), unlisted, giveUp, List.of(), false),
                decision,
                coordinators,
                search);
        try {
            ending.run(0).join();
        } catch (RuntimeException failed) {
            if (!(Causes.unwrap(failed) instanceof Refusal refusal)) {
                throw failed;
            }
            steps.add(String.valueOf(refusal.answer().status()));
        }
        return String.join(" ", steps);
    }

    private CompletableFuture<Void> step(String name) {
        steps.add(name);
        return name.equals(failing) ? failedFuture(new IOException("down")) : completedFuture(null);
    }

    private static CoordinatorAnswer here(TxnStatus status) {
        TxnMeta transaction = mock(TxnMeta.class);
        when(transaction.status()).thenReturn(status);
        return CoordinatorAnswer.Here.of(transaction);
    }
}
