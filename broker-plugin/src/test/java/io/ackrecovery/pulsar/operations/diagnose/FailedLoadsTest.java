package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.LoadEvents.Failed;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import io.ackrecovery.pulsar.runtime.Clocks;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pulsar.broker.service.BrokerServiceException.PersistenceException;
import org.apache.pulsar.broker.service.TopicEventsListener.EventStage;
import org.apache.pulsar.broker.service.TopicEventsListener.TopicEvent;
import org.junit.jupiter.api.Test;

class FailedLoadsTest {

    private static final String TOPIC = "persistent://t/n/orders";
    private static final CompletableFuture<Optional<CopyFacts>> NO_LEDGER = completedFuture(Optional.empty());
    private static final CompletableFuture<Optional<CopyFacts>> LEDGER =
            completedFuture(Optional.of(new CopyFacts(7, new TreeMap<>(Map.of("bk", Reply.DISCONNECTED)))));

    private final AtomicLong nanos = new AtomicLong();
    private final LoadEvents events = new LoadEvents(new Clocks(InstantSource.system(), nanos::get));
    private boolean isOwned = true;

    @Test
    void theThirdFailureIsASymptomWithItsInnermostMessage() {
        for (int i = 0; i < 2; i++) {
            fail(TOPIC, 1);
            assertThat(check(NO_LEDGER)).isCompletedWithValue(Optional.empty());
        }
        fail(TOPIC, 1);

        assertThat(check(NO_LEDGER).join().orElseThrow().text()).endsWith("innermost");
        isOwned = false;
        assertThat(check(NO_LEDGER)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aSymptomEndsWithItsLedgerAndReturnsWithTheNextFailure() {
        fail(TOPIC, 3);
        assertThat(check(LEDGER).join()).isPresent();

        assertThat(check(NO_LEDGER).join()).isEmpty();
        assertThat(events.latest(1)).isEmpty();

        fail(TOPIC, 1);
        assertThat(check(NO_LEDGER).join()).isPresent();
    }

    @Test
    void checksBetweenSlowFailuresDoNotResetTheirCount() {
        for (int i = 0; i < 2; i++) {
            fail(TOPIC, 1);
            nanos.addAndGet(FailedLoads.RECENT.plusSeconds(1).toNanos());
            assertThat(check(NO_LEDGER).join()).isEmpty();
        }
        fail(TOPIC, 1);

        assertThat(check(NO_LEDGER).join()).isPresent();
    }

    @Test
    void aFailedSearchHidesNoRepeatedFailure() {
        fail(TOPIC, 1);
        assertThat(check(failedFuture(new TimeoutException()))).isCompletedExceptionally();

        fail(TOPIC, 2);
        assertThat(check(failedFuture(new TimeoutException())).join()).isPresent();
    }

    @Test
    void laterSingleFailuresHideNoRepeatedOne() {
        fail(TOPIC, 3);
        fail(TOPIC + "-later", 1);

        assertThat(events.latest(1)).extracting(Failed::topic).containsExactly(TOPIC);
    }

    private void fail(String topic, int times) {
        Throwable failure = new PersistenceException(new IOException("outer", new IOException("innermost")));
        for (int i = 0; i < times; i++) {
            events.handleEvent(topic, TopicEvent.LOAD, EventStage.FAILURE, failure);
        }
    }

    private CompletableFuture<Optional<Symptom>> check(CompletableFuture<Optional<CopyFacts>> obstacle) {
        return new FailedLoads(events)
                .symptom(Objects.requireNonNull(events.find(TOPIC)), obstacle, () -> completedFuture(isOwned));
    }
}
