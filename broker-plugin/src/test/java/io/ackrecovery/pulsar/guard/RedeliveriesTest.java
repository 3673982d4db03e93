package io.ackrecovery.pulsar.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("I18")
class RedeliveriesTest {

    @Test
    void aTransactionIsForgottenWithItsAbort() {
        Queue<Runnable> timers = new ArrayDeque<>();
        GuardedSubscription subscription = mock(GuardedSubscription.class);
        when(subscription.mayHold(any())).thenReturn(true);
        doAnswer(call -> timers.add(call.getArgument(1))).when(subscription).schedule(any(), any());
        List<TxnID> all =
                IntStream.range(0, 100).mapToObj(id -> new TxnID(0, id)).toList();
        Set<TxnID> recent = new HashSet<>(all);
        Redeliveries redeliveries = new Redeliveries(subscription, recent::contains);
        all.forEach(redeliveries::beforeAbort);

        timers.remove().run();
        assertThat(all).allMatch(redeliveries::hasRedelivered);

        recent.retainAll(all.subList(0, 1));
        timers.remove().run();
        assertThat(timers).isEmpty();
        assertThat(all).filteredOn(redeliveries::hasRedelivered).containsExactly(all.get(0));
    }
}
