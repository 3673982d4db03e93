package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.pulsar.transactions.OpenTransactions;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.collections4.map.LinkedMap;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Test;

class HoldTimesTest {

    @Test
    void countsEachTransactionFromItsFirstSample() {
        HoldTimes times = new HoldTimes();
        TxnID first = new TxnID(0, 1);
        TxnID second = new TxnID(0, 2);
        assertThat(times.longest(Set.of(first), 100)).isZero();
        assertThat(times.longest(Set.of(first, second), 130)).isEqualTo(30);
        assertThat(times.longest(Set.of(second), 150)).isEqualTo(20);
        assertThat(times.longest(Set.of(), 160)).isZero();
    }

    @Test
    void aLookupFindsATransactionWhileTheMapGrows() {
        Map<Integer, Integer> open = new LinkedMap<>() {
            @Override
            public Integer get(Object key) {
                throw new ArrayIndexOutOfBoundsException();
            }
        };
        open.put(1, 2);

        assertThat(OpenTransactions.find(open, 1, open)).contains(2);
    }

    /** A sample without the oldest transaction would reset its time. */
    @Test
    void aSampleHasTheOldestTransactionAlthoughOthersBeginDuringIt() {
        Map<Integer, Integer> open = new LinkedMap<>() {
            @Override
            protected Iterator<Map.Entry<Integer, Integer>> createEntrySetIterator() {
                Iterator<Map.Entry<Integer, Integer>> entries = super.createEntrySetIterator();
                if (size() <= 250) {
                    put(size(), size());
                }
                return entries;
            }
        };
        open.put(0, 0);

        assertThat(OpenTransactions.oldest(open, 5)).containsOnlyKeys(0, 1, 2, 3, 4);
    }

    /** Unlike a broker, this writer waits for no bookie, so it can disturb every attempt and leave a sample empty. */
    @Test
    void aSampleBeginsWithTheOldestTransactionWhileOthersBeginAndEnd() {
        Map<Integer, Integer> open = new LinkedMap<>();
        open.put(0, 0);
        CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> {
            for (int id = 10; id < 3_000_000; id++) {
                open.put(id, id);
                open.remove(id - 9);
            }
        });
        do {
            Map<Integer, Integer> sample = OpenTransactions.oldest(open, 5);
            assertThat(sample).hasSizeLessThanOrEqualTo(5).doesNotContainValue(null);
            assertThat(sample.keySet().stream().limit(1)).isSubsetOf(0);
        } while (!traffic.isDone());
        assertThat(traffic).isCompleted();
    }
}
