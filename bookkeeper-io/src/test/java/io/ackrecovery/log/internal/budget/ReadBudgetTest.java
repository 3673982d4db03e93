package io.ackrecovery.log.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.VirtualTiming;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadBudgetTest {

    private static final long SHARED = 1_000;
    private static final long GUARANTEED = 10;

    private static final int LARGE = 5_000_000;

    private final VirtualTiming time = new VirtualTiming();
    private final ReadBudget budget = new ReadBudget(400, SHARED, GUARANTEED, time);
    private long logs;

    private Account account() {
        return budget.newAccount(new Priority(false, 100, ++logs), () -> {});
    }

    private Account reading() {
        Account account = account();
        account.beginRead();
        return account;
    }

    private static boolean receive(Account account, int bytes) {
        Room room = account.claim().newRoom();
        boolean isKept = room.tryAdd(bytes, true);
        room.release();
        return isKept;
    }

    private List<Account> fillOverdraft() {
        List<Account> holders = List.of(reading(), reading());
        assertThat(holders).allMatch(holder -> receive(holder, LARGE));
        return holders;
    }

    private static CompletableFuture<Void> waitOf(Account account) {
        assertThat(receive(account, LARGE)).isFalse();
        return account.claim().awaitRoomForDropped();
    }

    @Test
    void aLargeEntryWaitsUntilAnotherIsApplied() {
        Account holder = fillOverdraft().get(0);
        CompletableFuture<Void> first = waitOf(reading());
        CompletableFuture<Void> second = waitOf(reading());
        holder.hold(LARGE, false);
        assertThat(first).isNotDone();
        assertThat(holder.blocksOthers()).isTrue();

        holder.hold(0, false);

        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
    }

    @Test
    void aResumedReadThatHangsKeepsNoRoom() {
        Account holder = fillOverdraft().get(0);
        CompletableFuture<Void> hanging = waitOf(reading());
        Account healthy = reading();
        CompletableFuture<Void> next = waitOf(healthy);
        holder.close();

        time.advance(Duration.ofMillis(200));

        assertThat(hanging).isCompleted();
        assertThat(next).isCompleted();
        assertThat(receive(healthy, LARGE)).isTrue();
        assertThat(time.hasTimers()).isFalse();
    }

    @Test
    void aReadThatWasGivenUpNeitherWaitsNorOverdraws() {
        List<Account> holders = fillOverdraft();
        Account account = reading();
        CompletableFuture<Void> wait = waitOf(account);
        Room late = account.claim().newRoom();

        account.hold(0, false);
        holders.forEach(Account::close);

        assertThat(wait).isCompletedExceptionally();
        assertThat(late.tryAdd(LARGE, true)).isFalse();
        assertThat(budget.total()).isZero();
    }

    @Test
    void onlyTheEndOfAnAttemptDropsTheEntriesThatItsLogKeepsInTheOverdraft() {
        List<Room> kept = new ArrayList<>();
        Account account = budget.newAccount(new Priority(false, 0, 0), () -> kept.forEach(Room::release));
        account.beginRead();
        kept.add(account.claim().newRoom());
        assertThat(kept.get(0).tryAdd(LARGE, true)).isTrue();
        account.hold(0, false);
        account.reserve(0);
        assertThat(account.isOverdrawn()).isTrue();

        account.returnOverdraft();

        assertThat(budget.total()).isZero();
    }

    /** The example in docs/development/reading.md. */
    @Test
    void eachLogGetsHalfOfWhatIsFreeAndALargeEntryTheOverdraft() {
        long kib = 1 << 10;
        ReadBudget node = new ReadBudget(0, 8192 * kib, 64 * kib, time);
        List<Account> accounts = LongStream.range(0, 5)
                .mapToObj(log -> node.newAccount(new Priority(false, 0, log), () -> {}))
                .toList();
        assertThat(accounts.subList(0, 2))
                .extracting(account -> account.reserve(3136 * kib) / kib)
                .containsExactly(3136L, 2624L);

        accounts.subList(2, 5).forEach(Account::beginRead);
        int entry = (5120 << 10) - ReadBudget.ENTRY_BYTES;
        assertThat(receive(accounts.get(2), entry)).isTrue();
        assertThat(node.parts().overdraftInUse() / kib).isEqualTo(3776);
        assertThat(receive(accounts.get(3), entry)).isTrue();
        assertThat(node.parts().overdraftInUse() / kib).isEqualTo(8192);
        assertThat(receive(accounts.get(4), entry)).isFalse();
        CompletableFuture<Void> wait = accounts.get(4).claim().awaitRoomForDropped();
        assertThat(wait).isNotDone();

        accounts.get(2).hold(0, false);

        assertThat(wait).isCompleted();
        assertThat(node.parts().overdraftInUse() / kib).isEqualTo(4416);
    }

    @Test
    void aToolNeverWaits() {
        fillOverdraft();
        Account tool = account();

        assertThat(tool.claim().awaitRoomFor(LARGE)).isCompleted();
        assertThat(receive(tool, LARGE)).isTrue();
    }

    @Test
    void aLogThatYieldsGetsTheOverdraftAfterItsPause() {
        Account account = reading();
        assertThat(receive(reading(), LARGE)).isTrue();
        account.yieldFor(Duration.ofSeconds(1));
        CompletableFuture<Void> wait = waitOf(account);

        time.advance(Duration.ofMillis(900));
        assertThat(wait).isNotDone();
        time.advance(Duration.ofMillis(200));
        assertThat(wait).isCompleted();
    }

    @Test
    void aLogThatYieldsDoesNotWaitOnAnIdleNode() {
        Account account = reading();
        account.yieldFor(Duration.ofHours(1));

        assertThat(receive(account, LARGE)).isTrue();
    }

    @Test
    void noOverdraftQueuesBehindABatchThatMayBeStuck() {
        Account account = reading();
        account.hold(1, true);
        CompletableFuture<Void> wait = waitOf(account);
        assertThat(wait).isNotDone();

        account.hold(0, true);

        assertThat(wait).isCompleted();
    }

    @Test
    void logsWithoutPermitsDoNotMultiplyTheGuaranteedParts() {
        for (int log = 0; log < 1_000; log++) {
            Account parked = account();
            parked.park();
            parked.reserve(GUARANTEED);
        }

        assertThat(budget.total()).isBetween(SHARED, 2 * SHARED);
        assertThat(account().reserve(GUARANTEED)).isEqualTo(GUARANTEED);
    }

    @Test
    void logsThatNeverReleaseLeaveEachOtherLogItsPart() {
        long reserved = LongStream.range(0, 100)
                .map(sick -> account().reserve(Long.MAX_VALUE))
                .sum();

        assertThat(reserved).isBetween(SHARED, SHARED + 100 * GUARANTEED);
        assertThat(account().reserve(SHARED)).isEqualTo(GUARANTEED);
        assertThat(account().claim().roomInAdvance(1, 0).isPresent()).isFalse();
    }

    @Test
    void readsInAdvanceHaveTheirOwnLimitAndCountTowardsTheWhole() {
        assertThat(account().claim().roomInAdvance(201, 0).isPresent()).isFalse();
        assertThat(account().claim().roomInAdvance(200, 0).isPresent()).isTrue();
        assertThat(account().reserve(SHARED)).isEqualTo(400 + GUARANTEED);
    }

    @Test
    void askingForMoreLosesNothing() {
        Account first = account();
        first.reserve(400);
        account().reserve(SHARED);

        assertThat(first.reserve(SHARED)).isEqualTo(400);
    }

    @Test
    void aClosedAccountHoldsNothing() {
        Account account = account();
        account.reserve(100);
        assertThat(budget.total()).isPositive();

        account.close();
        assertThat(budget.total()).isZero();
        account.reserve(100);
        assertThat(budget.total()).isZero();
    }

    @Test
    void withoutALimitEverythingIsGranted() {
        assertThat(new ReadBudget(0, Long.MAX_VALUE, Long.MAX_VALUE, time)
                        .newAccount(new Priority(false, 0, 0), () -> {})
                        .reserve(1L << 40))
                .isEqualTo(1L << 40);
    }
}
