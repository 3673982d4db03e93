package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.mockito.Mockito.any;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EndedHolderTest {

    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new EndedHolder(log, log.guarded, txn -> hasEnded, Duration.ofNanos(10), nanos::get);

    @Test
    void releasesAnEndedHolderOnceTheConflictHasLasted() {
        hasEnded.complete(true);

        conflictAt(0, 9);
        verify(log.guarded, never()).abortAgain(any());

        conflictAt(10);
        verify(log.guarded).abortAgain(FIRST);
    }

    @Test
    void keepsAnOpenHolder() {
        hasEnded.complete(false);

        conflictAt(0, 10, 20);

        verify(log.guarded, never()).abortAgain(any());
    }

    @Test
    void ignoresAnAnswerAboutAnEarlierHolder() {
        conflictAt(0, 10);
        log.hold(SECOND, 9);

        hasEnded.complete(true);

        verify(log.guarded, never()).abortAgain(any());
    }

    private void conflictAt(long... times) {
        log.hold(FIRST, 7);
        for (long time : times) {
            nanos.set(time);
            guard.cumulativeAck(SECOND, entry(9));
        }
    }
}
