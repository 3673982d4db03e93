package io.ackrecovery.pulsar.pendingack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.logs.SubscriptionName;
import io.ackrecovery.pulsar.logs.TopicLog;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EarlyPermitsTest {

    private final BrokerSupervision recovery = mock(BrokerSupervision.class, RETURNS_DEEP_STUBS);
    private final TopicLog log = mock(TopicLog.class);
    private final EarlyPermits permits = new EarlyPermits();

    @BeforeEach
    void stub() {
        when(log.name()).thenReturn("log");
        when(log.find()).thenReturn(new CompletableFuture<>());
        doReturn(new OwnerCalls("log", Runnable::run)).when(recovery).newCalls("log");
    }

    private EarlyLog newLog() {
        return new EarlyLog(new SubscriptionName("persistent://t/n/topic", "sub"), log, recovery, permits);
    }

    @Test
    void aLogThatIsGivenUpWhileItTakesItsPermitReturnsIt() {
        when(recovery.settings().supervisor().maxPermits()).thenReturn(1);
        EarlyLog early = newLog();
        when(recovery.openingLoads()).thenAnswer(asked -> {
            early.giveUp();
            return 0;
        });

        assertThat(early.start()).isCompleted();
        assertThat(permits.hasFree(recovery)).isTrue();
    }

    /** A new actor system does not know of the first. */
    @Test
    void aLogHasOneEarlyOpenAtATime() {
        when(recovery.settings().supervisor().maxPermits()).thenReturn(2);

        assertThat(newLog().start()).isNotDone();
        assertThat(newLog().start()).isCompleted();
    }
}
