package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReaderSlotTest {
    private static final long ONE = 1;
    private static final long TWO = 2;

    private final ReaderSlot slot = new ReaderSlot();
    private final FakeHandle first = new FakeHandle(1, List.of());
    private final FakeHandle second = new FakeHandle(2, List.of());

    private static CompletableFuture<LedgerReader> reader(FakeHandle handle) {
        return CompletableFuture.completedFuture(TestReaders.of(handle, 0));
    }

    @Test
    void keepsALedgerOpenBetweenReads() {
        LedgerReader once = Answers.of(slot.reader(ONE, () -> reader(first)));

        assertThat(Answers.of(slot.reader(ONE, () -> reader(second)))).isSameAs(once);
        assertThat(first.isClosed()).isFalse();
    }

    @Test
    void closesALedgerWhenReadingMovesOn() {
        slot.reader(ONE, () -> reader(first));

        slot.reader(TWO, () -> reader(second));

        assertThat(first.isClosed()).isTrue();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void closesALedgerThatOpensAfterClose() {
        CompletableFuture<LedgerReader> late = new CompletableFuture<>();
        slot.reader(ONE, () -> late);

        Answers.of(slot.close());
        late.complete(Answers.of(reader(first)));

        assertThat(first.isClosed()).isTrue();
    }

    @Test
    void theNextReadReplacesAPendingOpen() {
        CompletableFuture<LedgerReader> late = new CompletableFuture<>();
        slot.reader(ONE, () -> late);

        assertThat(slot.reader(ONE, () -> reader(second))).isCompleted();
        late.complete(Answers.of(reader(first)));

        assertThat(first.isClosed()).isTrue();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void reopensADiscardedLedger() {
        CompletableFuture<LedgerReader> failed = slot.reader(ONE, () -> reader(first));

        slot.discard(failed);
        slot.discard(failed);

        assertThat(first.isClosed()).isTrue();
        assertThat(Answers.of(slot.reader(ONE, () -> reader(second)))).isNotNull();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void retriesAFailedOpen() {
        CompletableFuture<LedgerReader> failed =
                slot.reader(ONE, () -> CompletableFuture.failedFuture(new IllegalStateException()));
        slot.discard(failed);

        assertThat(slot.reader(ONE, () -> reader(first))).isCompleted();
    }

    @Test
    void opensNothingAfterClose() {
        Answers.of(slot.close());

        assertThat(slot.reader(ONE, () -> reader(first))).isCompletedExceptionally();
        assertThat(first.calls).isEmpty();
    }

    @Test
    void usesAPreparedLedger() {
        slot.reader(ONE, () -> reader(first));
        CompletableFuture<LedgerReader> opening = new CompletableFuture<>();
        slot.prepare(TWO, () -> opening);
        slot.prepare(TWO, () -> reader(first));
        assertThat(first.isClosed()).isFalse();

        CompletableFuture<LedgerReader> prepared = slot.reader(TWO, () -> reader(first));
        assertThat(first.isClosed()).isTrue();
        assertThat(prepared).isNotDone();
        opening.complete(Answers.of(reader(second)));

        assertThat(prepared).isCompleted();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void theSecondReadReplacesAPendingPreparation() {
        CompletableFuture<LedgerReader> late = new CompletableFuture<>();
        slot.prepare(TWO, () -> late);
        slot.reader(TWO, () -> reader(first));

        assertThat(slot.reader(TWO, () -> reader(second))).isCompleted();
        late.complete(Answers.of(reader(first)));

        assertThat(first.isClosed()).isTrue();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void aFailedPreparationIsOpenedAgain() {
        slot.prepare(TWO, () -> CompletableFuture.failedFuture(new IllegalStateException()));
        slot.prepare(3, () -> reader(first));

        assertThat(slot.reader(TWO, () -> reader(second))).isCompleted();

        assertThat(second.isClosed()).isFalse();
        assertThat(first.isClosed()).isTrue();
        assertThat(slot.reach()).isOne();
    }

    @Test
    void afterAFailureNoPreparedLedgerIsUsed() {
        CompletableFuture<LedgerReader> opening = new CompletableFuture<>();
        slot.prepare(ONE, () -> opening);
        slot.prepare(TWO, () -> reader(first));
        CompletableFuture<LedgerReader> failed = slot.reader(ONE, () -> reader(second));
        opening.completeExceptionally(new IllegalStateException());
        assertThat(failed).isCompletedExceptionally();

        slot.discard(failed);

        assertThat(first.isClosed()).isTrue();
        assertThat(slot.reach()).isOne();
        assertThat(Answers.of(slot.reader(TWO, () -> reader(second)))).isNotNull();
    }

    @Test
    void closesThePreparedLedgersThatAreLeftOut() {
        slot.prepare(ONE, () -> reader(first));
        slot.prepare(TWO, () -> reader(second));

        slot.reader(TWO, () -> reader(first));

        assertThat(first.isClosed()).isTrue();
        assertThat(second.isClosed()).isFalse();
    }

    @Test
    void closesAPreparedLedgerThatIsNotRead() {
        slot.prepare(TWO, () -> reader(second));

        slot.reader(ONE, () -> reader(first));

        assertThat(second.isClosed()).isTrue();
        assertThat(first.isClosed()).isFalse();
    }

    @Test
    void closesAPreparedLedger() {
        slot.reader(ONE, () -> reader(first));
        slot.prepare(TWO, () -> reader(second));

        Answers.of(slot.close());
        slot.prepare(TWO, () -> {
            throw new AssertionError("opened after the close");
        });

        assertThat(first.isClosed()).isTrue();
        assertThat(second.isClosed()).isTrue();
    }
}
