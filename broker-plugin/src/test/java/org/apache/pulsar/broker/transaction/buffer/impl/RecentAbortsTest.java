package org.apache.pulsar.broker.transaction.buffer.impl;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecentAbortsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final RecentAborts aborts = new RecentAborts(Duration.ofNanos(100), nanos::get);

    private static TxnID transaction(int number) {
        return new TxnID(0, number);
    }

    private void abort(int number) {
        aborts.add(transaction(number), () -> CompletableFuture.completedFuture(null));
    }

    @Test
    @Tag("I18")
    void anIdleSubscriptionKeepsOnlyItsLatestAborts() {
        AtomicLong nanos = new AtomicLong();
        Queue<Runnable> timers = new ArrayDeque<>();
        RecentAborts idle = new RecentAborts(Duration.ofNanos(10), nanos::get, timers::add);
        List<TxnID> all =
                IntStream.range(0, 100).mapToObj(id -> new TxnID(0, id)).toList();
        all.forEach(id -> idle.add(id, () -> CompletableFuture.completedFuture(null)));

        nanos.set(10);
        timers.remove().run();
        assertThat(all).allMatch(idle::contains);

        nanos.set(11);
        timers.remove().run();
        assertThat(all).filteredOn(idle::contains).isEqualTo(all.subList(100 - RecentAborts.KEPT_AT_REST, 100));
        assertThat(timers).isEmpty();
    }

    @Test
    void requestsAreLateAsSoonAsTheAbortBegins() {
        CompletableFuture<Void> stored = new CompletableFuture<>();

        aborts.add(transaction(1), () -> stored);

        assertThat(aborts.contains(transaction(1))).isTrue();
        assertThat(aborts.contains(transaction(2))).isFalse();
    }

    @Test
    void aTransactionThatCannotBeAbortedStaysOpen() {
        aborts.add(transaction(1), () -> CompletableFuture.failedFuture(new TimeoutException()));

        assertThat(aborts.contains(transaction(1))).isFalse();
    }

    @Test
    void forgetsATransactionWhenNoRequestCanArriveAnyMore() {
        abort(1);
        nanos.set(60);
        abort(2);
        nanos.set(110);
        abort(3);

        assertThat(aborts.contains(transaction(1))).isFalse();
        assertThat(aborts.contains(transaction(2))).isTrue();
    }

    @Test
    void forgetsTheOldestOfTooMany() {
        for (int number = 0; number <= RecentAborts.MOST; number++) {
            abort(number);
        }

        assertThat(aborts.contains(transaction(0))).isFalse();
        assertThat(aborts.contains(transaction(1))).isTrue();
    }
}
