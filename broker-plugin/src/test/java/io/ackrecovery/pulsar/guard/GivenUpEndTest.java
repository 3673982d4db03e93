package io.ackrecovery.pulsar.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GivenUpEndTest {

    /** All transactions begin at 0. */
    private static final long TIMEOUT = 60_000;

    /** The default between two checks. */
    private static final long INTERVAL = 30_000;

    private final List<TxnMeta> unfinished = new ArrayList<>();
    private final Map<TxnID, TxnStatus> statuses = new HashMap<>();
    private long nanos;
    private GivenUpEnd guard = new GivenUpEnd(Duration.ofSeconds(3), () -> nanos);

    @Test
    void aTransactionThatTheBrokerHasGivenUpIsReturnedAfterPausesThatDoubleUpToALimit() {
        add(TxnStatus.ABORTING);
        List<Integer> returned = new ArrayList<>();
        for (int check = 0; check <= 100; check++) {
            if (!givenUp(check * INTERVAL).isEmpty()) {
                returned.add(check);
            }
        }
        assertThat(returned).containsExactly(1, 2, 4, 8, 16, 32, 64, 96);
    }

    @ParameterizedTest
    @CsvSource({
        "100, 3, 30000",
        "29990, 3, 29990",
        "29000, 3, 58000",
        "86400000, 3, 86400000",
        "100, 0, 30000",
        "30000, 45, 90000"
    })
    void anAttemptHasItsTimeHoweverOftenTheChecksCome(long interval, long requestSeconds, long firstReturned) {
        guard = new GivenUpEnd(Duration.ofSeconds(requestSeconds), () -> nanos);
        TxnID ending = add(TxnStatus.COMMITTING);
        for (long now = 0; now < firstReturned; now += interval) {
            assertThat(givenUp(now)).isEmpty();
        }
        assertThat(givenUp(firstReturned)).extracting(TxnMeta::id).containsExactly(ending);
    }

    @Test
    void aTransactionThatTheBrokerStillTriesToEndIsNotReturned() {
        TxnID ending = add(TxnStatus.COMMITTING);
        for (int check = 0; check < 5; check++) {
            guard.onUpdate(ending, TxnStatus.COMMITTING, new CompletableFuture<>());
            assertThat(givenUp(check * INTERVAL)).isEmpty();
        }
        assertThat(givenUp(4 * INTERVAL + 100)).isEmpty();
        assertThat(givenUp(5 * INTERVAL)).extracting(TxnMeta::id).containsExactly(ending);
    }

    @Test
    void anOpenTransactionIsReturnedOnlyAfterPulsarsTimerHasTriedToAbortIt() {
        TxnID timedOut = add(TxnStatus.OPEN);
        add(TxnStatus.OPEN);
        for (int check = 0; check < 10; check++) {
            assertThat(givenUp(check * INTERVAL)).isEmpty();
        }

        guard.onTimeout(unfinished.get(0));

        assertThat(givenUp(10 * INTERVAL)).isEmpty();
        assertThat(givenUp(11 * INTERVAL)).extracting(TxnMeta::id).containsExactly(timedOut);
    }

    @Test
    void aTransactionThatHasTimedOutIsReleasedAfterItsEnd() {
        TxnID id = add(TxnStatus.OPEN);
        guard.onTimeout(unfinished.get(0));
        statuses.put(id, TxnStatus.ABORTED);
        WeakReference<TxnMeta> ofPulsar = new WeakReference<>(unfinished.remove(0));

        givenUp(0);

        System.gc();
        assertThat(ofPulsar.get()).isNull();
    }

    @Test
    void aTransactionIsBeingRepeatedUntilTheLastAttemptOfTheGuardHasEnded() {
        TxnID id = add(TxnStatus.COMMITTING);
        CompletableFuture<Void> slow = new CompletableFuture<>();
        assertThat(guard.isRepeating(id)).isFalse();

        guard.repeat(id, () -> slow);
        guard.repeat(id, () -> CompletableFuture.failedFuture(new IllegalStateException()));
        assertThat(guard.isRepeating(id)).isTrue();

        slow.complete(null);
        assertThat(guard.isRepeating(id)).isFalse();
    }

    @Test
    void aFullGuardOvertakesNoFurtherTransactionAndForgetsNone() {
        TxnID first = add(TxnStatus.COMMITTING);
        while (unfinished.size() < GivenUpEnd.MAX_REMEMBERED) {
            add(TxnStatus.COMMITTING);
        }
        TxnID last = unfinished.get(unfinished.size() - 1).id();
        TxnID tooMany = add(TxnStatus.COMMITTING);
        givenUp(0);
        assertThat(givenUp(INTERVAL).size()).isEqualTo(GivenUpEnd.MAX_REMEMBERED);

        unfinished.subList(0, GivenUpEnd.MAX_REMEMBERED - 1).clear();
        statuses.put(first, TxnStatus.COMMITTED);

        assertThat(givenUp(2 * INTERVAL)).extracting(TxnMeta::id).containsExactly(last);
        assertThat(overtaken(first, TxnStatus.COMMITTED)).isCompleted();
        assertThat(overtaken(tooMany, TxnStatus.COMMITTING)).isCompletedExceptionally();
    }

    @ParameterizedTest
    @CsvSource({
        "OPEN, ''",
        "COMMITTING, COMMITTING",
        "COMMITTED, COMMITTING COMMITTED",
        "ABORTING, ABORTING",
        "ABORTED, ABORTING ABORTED"
    })
    void aRefusedChangeSucceedsOnlyIfAnotherAttemptHasMadeIt(TxnStatus actual, String succeeding) {
        TxnID timedOut = add(TxnStatus.OPEN);
        guard.onTimeout(unfinished.get(0));
        givenUp(TIMEOUT + 1);
        assertThat(givenUp(TIMEOUT + 1 + INTERVAL)).hasSize(1);
        statuses.put(timedOut, actual);

        assertThat(Stream.of(TxnStatus.COMMITTING, TxnStatus.COMMITTED, TxnStatus.ABORTING, TxnStatus.ABORTED)
                        .filter(next -> !overtaken(timedOut, next).isCompletedExceptionally())
                        .map(TxnStatus::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(succeeding);
    }

    @Test
    void anEndedTransactionDoesNotKeepItsParticipantsInMemory() {
        TxnID id = add(TxnStatus.COMMITTING);
        givenUp(0);
        assertThat(givenUp(INTERVAL)).hasSize(1);
        statuses.put(id, TxnStatus.COMMITTED);
        WeakReference<TxnMeta> ofPulsar = new WeakReference<>(unfinished.remove(0));

        givenUp(2 * INTERVAL);

        System.gc();
        assertThat(ofPulsar.get()).isNull();
        assertThat(overtaken(id, TxnStatus.COMMITTED)).isCompleted();
    }

    private CompletableFuture<Void> overtaken(TxnID id, TxnStatus next) {
        return guard.onUpdate(id, next, CompletableFuture.failedFuture(new TransactionNotFoundException(id)));
    }

    private List<TxnMeta> givenUp(long now) {
        nanos = Duration.ofMillis(now).toNanos();
        return guard.check(unfinished);
    }

    /** Pulsar's own class for the state of a transaction is not public. */
    private TxnID add(TxnStatus status) {
        TxnID id = new TxnID(0, unfinished.size());
        statuses.put(id, status);
        unfinished.add((TxnMeta) Proxy.newProxyInstance(
                TxnMeta.class.getClassLoader(),
                new Class<?>[] {TxnMeta.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> id;
                    case "getOpenTimestamp" -> 0L;
                    case "getTimeoutAt" -> TIMEOUT;
                    case "getOwner" -> null;
                    case "producedPartitions", "ackedPartitions" -> List.of();
                    default -> statuses.get(id);
                }));
        return id;
    }
}
