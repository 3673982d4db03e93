package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.bookkeeper.mledger.AsyncCallbacks.UpdatePropertiesCallback;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl.State;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins in the backoff after a failed write, when the look that follows the write has found no fence. */
class TransactionsMarkTest {

    private final PersistentTopic topic = mock(PersistentTopic.class, RETURNS_DEEP_STUBS);
    private final ManagedLedgerImpl log = mock(ManagedLedgerImpl.class, RETURNS_DEEP_STUBS);
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private int writes;

    @BeforeEach
    void failTheFirstWrite() {
        ScheduledExecutorService executor = mock(ScheduledExecutorService.class);
        when(executor.schedule(any(Runnable.class), anyLong(), any())).thenAnswer(call -> {
            scheduled.add(call.getArgument(0));
            return null;
        });
        when(topic.getBrokerService().getPulsar().getExecutor()).thenReturn(executor);
        when(topic.getManagedLedger()).thenReturn(log);
        when(log.getState()).thenReturn(State.LedgerOpened);
        doAnswer(call -> {
                    writes++;
                    call.<UpdatePropertiesCallback>getArgument(2)
                            .updatePropertiesFailed(new ManagedLedgerException("no answer"), null);
                    return null;
                })
                .when(log)
                .asyncSetProperty(any(), any(), any(), any());

        new TransactionsMark(topic).store();
        scheduled.remove().run();

        assertThat(scheduled).hasSize(1);
    }

    @Test
    void anOpenTopicIsWrittenAgain() {
        scheduled.remove().run();

        assertThat(writes).isEqualTo(2);
        verify(topic, never()).close(anyBoolean());
    }

    @Test
    void aTopicThatIsFencedDuringTheBackoffIsClosed() {
        when(log.getState()).thenReturn(State.Fenced);

        scheduled.remove().run();

        verify(topic).close(false);
        assertNothingFollows();
    }

    @Test
    void aTopicThatIsTerminatedDuringTheBackoffIsClosedOnlyWhenThatHasFencedIt() {
        when(log.getState()).thenReturn(State.Terminated);
        when(log.isTerminated()).thenReturn(true);

        scheduled.remove().run();

        verify(topic, never()).close(anyBoolean());
        assertThat(scheduled).as("the next look").hasSize(1);

        when(log.getState()).thenReturn(State.Fenced);
        when(log.isTerminated()).thenReturn(false);
        scheduled.remove().run();

        verify(topic).close(false);
        assertNothingFollows();
    }

    @Test
    void aTopicThatPulsarClosesDuringTheBackoffIsLeftAlone() {
        when(log.getState()).thenReturn(State.Fenced);
        when(topic.isClosingOrDeleting()).thenReturn(true);

        scheduled.remove().run();

        verify(topic, never()).close(anyBoolean());
        assertNothingFollows();
    }

    private void assertNothingFollows() {
        assertThat(writes).isOne();
        assertThat(scheduled).isEmpty();
    }
}
