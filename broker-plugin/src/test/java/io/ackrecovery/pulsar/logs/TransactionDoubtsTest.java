package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionDoubtsTest {

    private final LogContext context = mock(LogContext.class);
    private final LoadRequest load = mock(LoadRequest.class);

    static List<String> logs() {
        return List.of(LogKind.logOfCoordinator(0), LogKind.bufferOf("t/n/persistent/orders"));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void aPreviewDuringARecoverySaysNotKnownAndLeavesTheReplayAlone(String log) {
        LossPreview preview = preview(log, Loading.enter(context, load, mock()));

        assertThat(preview.notes().get(0)).startsWith(LossPreview.INCOMPLETE + "the open transactions");
        assertThat(preview.coverage()).isEqualTo(LossPreview.Coverage.PARTIAL);
        verify(load, never()).doubtful();
    }

    @Test
    void aPreviewDuringARecoveryListsWhatItsLoadCanShare() {
        when(load.openSoFar()).thenReturn(Optional.of(List.of(new TxnId(0, 7))));

        assertThat(preview(LogKind.bufferOf("t/n/persistent/orders"), Loading.enter(context, load, mock()))
                        .transactions())
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("logs")
    void aPreviewOfAStoppedRecoveryListsTheOpenTransactions(String log) {
        when(load.doubtful()).thenReturn(List.of(new TxnId(0, 7)));

        LossPreview preview = preview(log, Stopped.enter(context, load, null, new IllegalStateException("lost")));

        assertThat(preview.transactions())
                .extracting(LossPreview.Affected::transaction)
                .containsExactly("(0,7)");
        assertThat(preview.notes())
                .noneMatch(note -> note.contains("could not be counted"))
                .startsWith(
                        Advice.beforeSkip(LogKind.of(log), true, CleanUp.KEEPS).toArray(String[]::new));
        assertThat(preview.cautions())
                .containsExactlyElementsOf(preview.notes().stream()
                        .filter(note -> note.matches("(Lasting c|C)aution: .*"))
                        .map(note -> new LossPreview.Caution(note, note.startsWith("Lasting")))
                        .toList())
                .isNotEmpty();
    }

    private static LossPreview preview(String log, Behavior<BrokerLog.Command> phase) {
        LossPreviews gaps = mock();
        when(gaps.gap(log)).thenReturn(Optional.of(new Gap("ledger 3", Gap.UNKNOWN)));
        ActorRef<BrokerLogs.Command> logs = mock();
        doAnswer(call -> ((BrokerLog) phase)
                        .onMessage(call.<BrokerLogs.ToLog>getArgument(0).message()))
                .when(logs)
                .tell(any());
        return new TransactionDoubts(
                        gaps, any -> true, any -> Optional.empty(), CleanUp.KEEPS, logs, Duration.ofMinutes(1))
                .of(log)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }
}
