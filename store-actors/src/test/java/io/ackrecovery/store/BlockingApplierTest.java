package io.ackrecovery.store;

import static io.ackrecovery.store.OwnLog.MANUAL_TIME;
import static io.ackrecovery.store.OwnLog.NAME;
import static io.ackrecovery.store.OwnLog.TIMEOUT;
import static io.ackrecovery.store.OwnLog.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.RecordHandler.Applier;
import io.ackrecovery.store.replay.ReplayTargetBusy;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("JdkObsolete") // Several threads use the StringBuffer.
class BlockingApplierTest {
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz";

    private final ExecutorService pool = Executors.newFixedThreadPool(4, task -> new Thread(task, "program"));
    private final StringBuffer applied = new StringBuffer();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    @Test
    void appliesEachRecordOnceAndInOrderOnTheExecutor() {
        AtomicBoolean locked = new AtomicBoolean(true);
        try (OwnLog log = letters("ack-recovery.store.max-batch-entries = 3")) {
            expect(Outcome.Complete.class, recover(log, pool, letter -> {
                assertThat(Thread.currentThread().getName()).isEqualTo("program");
                if (letter.equals("e") && locked.getAndSet(false)) {
                    throw new IOException("locked");
                }
                applied.append(letter);
            }));
        }
        assertThat(applied).hasToString(LETTERS);
    }

    @Test
    void aBatchMayTakeLongerThanTheTimeoutWhileItsRecordsAdvance() {
        try (OwnLog log = letters(MANUAL_TIME)) {
            expect(Outcome.Complete.class, recover(log, pool, letter -> {
                if ("abcdefgh".contains(letter)) {
                    OwnLog.passTime(log.service);
                }
                applied.append(letter);
            }));
        }
        assertThat(applied).hasToString(LETTERS);
    }

    @Test
    void aBatchThatWaitedTooLongForAThreadIsWithdrawn() {
        Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
        try (OwnLog log = letters(MANUAL_TIME)) {
            CompletionStage<Outcome> outcome = recover(log, queued::add, applied::append);
            await().atMost(TIMEOUT).until(() -> !queued.isEmpty());
            OwnLog.passTimeUntil(log.service, () -> queued.size() >= 2);

            await().atMost(TIMEOUT).until(() -> {
                while (!queued.isEmpty()) {
                    queued.remove().run();
                }
                return outcome.toCompletableFuture().isDone();
            });

            expect(Outcome.Complete.class, outcome);
        }
        assertThat(applied).hasToString(LETTERS);
    }

    @Test
    void aFullExecutorDelaysTheRecoveryAndOneThatWasShutDownStopsIt() {
        AtomicBoolean full = new AtomicBoolean(true);
        Executor bounded = task -> {
            if (full.getAndSet(false)) {
                throw new RejectedExecutionException("full");
            }
            pool.execute(task);
        };
        try (OwnLog log = letters("")) {
            expect(Outcome.Complete.class, recover(log, bounded, applied::append));
        }
        pool.shutdown();
        try (OwnLog log = letters("")) {
            assertThat(expect(Outcome.Stopped.class, recover(log, pool, applied::append))
                            .cause())
                    .hasCauseInstanceOf(RejectedExecutionException.class);
        }
        assertThat(applied).hasToString(LETTERS);
    }

    @Test
    void aRecordThatHangsStopsTheRecoveryAndItsBatch() throws InterruptedException {
        try (OwnLog log = letters(MANUAL_TIME)) {
            stopAtC(log);
            assertThat(appliedAfterRelease()).isEqualTo("abc");
        }
    }

    @Test
    void aRetryGoesOnAfterARecordThatHasHung() {
        try (OwnLog log = letters(MANUAL_TIME)) {
            Outcome.Stopped stopped = stopAtC(log);
            released.countDown();
            expect(Outcome.Complete.class, log.service.retry(stopped));
        }
        assertThat(applied).hasToString(LETTERS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noRecordBeginsAfterTheEnd(boolean terminated) throws InterruptedException {
        try (OwnLog log = letters("")) {
            recover(log, pool, this::hangAtC);
            assertThat(begun.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            if (terminated) {
                log.service.system().terminate();
                assertThat(log.service.system().getWhenTerminated()).succeedsWithin(TIMEOUT);
            }
        }
        assertThat(appliedAfterRelease()).isEqualTo("abc");
    }

    @Test
    void afterAnErrorTheStateIsUnknown() {
        try (OwnLog log = letters("")) {
            Outcome.Stopped stopped = expect(Outcome.Stopped.class, recover(log, pool, letter -> {
                throw new AssertionError("half done");
            }));
            expect(Outcome.Refused.class, log.service.retry(stopped));
        }
    }

    @Test
    void noBatchBeginsWhileARecordOfAnAbandonedOneIsStillApplied() {
        RecordHandler<String> handler = RecordHandler.blocking(OwnLog::decode, this::hangAtC, pool);
        CompletionStage<Void> hanging = handler.apply(List.of("c"));
        await().atMost(TIMEOUT).until(() -> begun.getCount() == 0);

        assertThat(handler.apply(List.of("d")))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withRootCauseInstanceOf(ReplayTargetBusy.class);

        released.countDown();
        assertThat(hanging).succeedsWithin(TIMEOUT);
        assertThat(handler.apply(List.of("d"))).succeedsWithin(TIMEOUT);
        assertThat(applied).hasToString("cd");
    }

    private Outcome.Stopped stopAtC(OwnLog log) {
        CompletionStage<Outcome> outcome = recover(log, pool, this::hangAtC);
        await().atMost(TIMEOUT).until(() -> begun.getCount() == 0);
        return OwnLog.expectLater(log.service, Outcome.Stopped.class, outcome);
    }

    private void hangAtC(String letter) throws InterruptedException {
        if (letter.equals("c")) {
            begun.countDown();
            released.await();
        }
        applied.append(letter);
    }

    private String appliedAfterRelease() throws InterruptedException {
        released.countDown();
        pool.shutdown();
        assertThat(pool.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return applied.toString();
    }

    private static OwnLog letters(String settings) {
        return new OwnLog(settings, new RecoveryObserver() {}, LETTERS);
    }

    private static CompletionStage<Outcome> recover(OwnLog log, Executor executor, Applier<String> applier) {
        return log.recover(LogRecovery.of(NAME, RecordHandler.blocking(OwnLog::decode, applier, executor)));
    }
}
