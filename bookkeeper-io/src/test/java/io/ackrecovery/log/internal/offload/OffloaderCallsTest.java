package io.ackrecovery.log.internal.offload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.ReadWindows.Use;
import io.ackrecovery.log.internal.Timing;
import io.ackrecovery.log.internal.offload.OffloaderCalls.Call;
import io.ackrecovery.log.internal.offload.OffloaderCalls.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffloaderCallsTest {
    private static final long MAX_BYTES = 1_000;

    private final Map<Integer, CompletableFuture<Void>> sent = new LinkedHashMap<>();
    private final List<Runnable> timers = new ArrayList<>();
    private long now;

    private final OffloaderCalls calls = new OffloaderCalls(
            new Timing() {
                @Override
                public long nanos() {
                    return now;
                }

                @Override
                public void after(long nanos, Runnable task) {
                    timers.add(task);
                }
            },
            2,
            MAX_BYTES);

    @Test
    void runsAsManyCallsAsStockHasThreadsAndThenTheOldestLog() {
        List.of(1, 2, 4, 3).forEach(ledger -> submit(ledger, 1));
        assertThat(calls.use()).containsExactly(new Use("bucket", 200, 200));

        sent.get(2).complete(null);
        assertThat(sent.keySet()).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 6})
    void laterShortLogsCannotStarveALongOne(int places) {
        calls.matchStockThreads(places, places);
        IntStream.rangeClosed(1, 30).forEach(ledger -> submit(ledger, 1));
        Call<Void> oldest = submitLong(0);

        sent.get(1).complete(null);

        assertThat(oldest.isHeldBack()).isFalse();
    }

    @Test
    void longLogsLeaveHalfOfThePlacesToShortOnes() {
        submitLong(0);
        submit(2, 1);
        submitLong(1);
        submit(3, 1);

        sent.get(2).complete(null);

        assertThat(sent.keySet()).containsExactly(0, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void longLogsThatRunAloneCannotStarveAShortOne(int places) {
        calls.matchStockThreads(places, places);
        IntStream.range(0, 3).forEach(ledger -> submit(ledger, MAX_BYTES, new Priority(false, 100_000, ledger)));
        Call<Void> small = submit(3, 1);

        sent.get(0).complete(null);
        sent.get(1).complete(null);

        assertThat(small.isHeldBack()).isFalse();
    }

    @Test
    void aHangingLogDoesNotCountAsTheOldest() {
        submitLong(0);
        now = OffloaderCalls.MAX_SILENCE;
        submit(2, 1);
        submitLong(1);
        submit(3, 1);

        sent.get(2).complete(null);

        assertThat(sent.keySet()).containsExactly(0, 2, 1);
    }

    @Test
    void aCoordinatorGoesBeforeTheOldestLog() {
        submit(1, MAX_BYTES);
        submitLong(0);
        submit(2, 1, new Priority(true, 100, 2));

        sent.get(1).complete(null);

        assertThat(sent.keySet()).containsExactly(1, 2, 0);
    }

    @Test
    void aLedgerThatHangsTakesOnePlaceEvenIfItsCallerLeaves() {
        submit(1, 1).withdraw();

        assertThat(submit(1, 1).isHeldBack()).isTrue();
        assertThat(submit(2, 1).isHeldBack()).isFalse();
        assertThat(submit(3, 1).isHeldBack()).isTrue();
    }

    @Test
    void aCallWithOtherSettingsTakesThePlaceOfItsLedger() {
        submit(1, MAX_BYTES / 2).withdraw();
        submit(2, MAX_BYTES / 2);
        Request corrected = new Request("bucket", new UUID(0, 1), 1, 100, MAX_BYTES / 2, new Priority(false, 100, 1));

        Call<Void> first = calls.submit(corrected, CompletableFuture::new);
        Call<Void> repeated = calls.submit(corrected, CompletableFuture::new);
        List<Call<Void>> all = List.of(first, repeated, submit(3, 1));
        assertThat(all).extracting(Call::isHeldBack).containsExactly(false, true, true);
        assertThat(calls.use()).containsExactly(new Use("bucket", 300, 200));

        sent.get(1).complete(null);
        assertThat(all).extracting(Call::isHeldBack).containsExactly(false, true, true);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 1", "2, 2, 2", "8, 2, 6", "8, 8, 8"})
    void leavesThreadsIdleAsStockIfCallsQueueInTheOffloader(int threads, int offloaderThreads, int running) {
        calls.matchStockThreads(threads, offloaderThreads);

        IntStream.range(0, 8).forEach(ledger -> submit(ledger, 1));

        assertThat(sent).hasSize(running);
    }

    @Test
    void aWithdrawnCallIsNeverSent() {
        submit(1, 2 * MAX_BYTES);
        Call<Void> withdrawn = submit(2, 1);
        withdrawn.withdraw();
        sent.get(1).complete(null);

        assertThat(withdrawn.answer()).isCompletedExceptionally();
        assertThat(sent).containsOnlyKeys(1);
    }

    @Test
    void noCallCanTimeOutUntilTheOffloaderFallsSilent() {
        List<Call<Void>> all =
                IntStream.range(0, 4).mapToObj(ledger -> submit(ledger, 1)).toList();
        now = OffloaderCalls.MAX_SILENCE - 1;
        assertThat(all).allMatch(Call::isQueued);

        now++;
        assertThat(all).noneMatch(Call::isQueued);

        sent.get(0).complete(null);
        assertThat(all).extracting(Call::isQueued).containsExactly(false, true, true, true);
    }

    @Test
    void aCallBehindAHangingOneSharesItsFateOnlyInTheSameBucket() {
        submit(1, 1).withdraw();
        Call<Void> sameLedger = submit(1, 1);
        now = OffloaderCalls.MAX_SILENCE;
        submit(2, 1);
        Call<Void> sameBucket = submit(3, 1);
        Call<Void> elsewhere = calls.submit(
                new Request("other", new UUID(0, 4), 0, 1, 1, new Priority(false, 1, 4)), CompletableFuture::new);
        List<Call<Void>> all = List.of(sameLedger, sameBucket, elsewhere);
        assertThat(all).extracting(Call::isQueued).containsExactly(false, true, true);
        assertThat(all).extracting(Call::isHeldBack).containsExactly(false, true, true);

        now += OffloaderCalls.MAX_SILENCE;
        assertThat(all).noneMatch(Call::isQueued);
        assertThat(all).extracting(Call::isHeldBack).containsExactly(false, false, true);
    }

    @Test
    void aCallThatIsNeverAnsweredFailsInTheEnd() {
        Call<Void> lost = submit(1, MAX_BYTES);
        submit(2, 1);
        now = OffloaderCalls.PRESUMED_LOST - 1;
        timers.remove(0).run();
        assertThat(sent).containsOnlyKeys(1);

        now++;
        timers.remove(0).run();
        assertThat(lost.answer()).isCompletedExceptionally();
        assertThat(sent).containsOnlyKeys(1, 2);
    }

    @Test
    void callsThatThrowFreeTheirPlacesWithoutRecursion() {
        submit(0, MAX_BYTES);
        IllegalStateException closed = new IllegalStateException("closed");
        List<Call<Void>> all = IntStream.range(1, 10_000)
                .mapToObj(ledger -> calls.<Void>submit(request(ledger, 1), () -> {
                    throw closed;
                }))
                .toList();
        sent.get(0).complete(null);

        assertThat(all).allMatch(call -> call.answer().isCompletedExceptionally());
        assertThat(calls.use()).isEmpty();
    }

    private Call<Void> submit(int ledger, long bytes) {
        return submit(ledger, bytes, new Priority(false, 100, ledger));
    }

    private Call<Void> submitLong(int ledger) {
        return submit(ledger, 1, new Priority(false, 100_000, ledger));
    }

    private Call<Void> submit(int ledger, long bytes, Priority priority) {
        return calls.submit(
                new Request("bucket", new UUID(0, ledger), 0, 100, bytes, priority),
                () -> sent.computeIfAbsent(ledger, id -> new CompletableFuture<>()));
    }

    private static Request request(int ledger, long bytes) {
        return new Request("bucket", new UUID(0, ledger), 0, 100, bytes, new Priority(false, 100, ledger));
    }
}
