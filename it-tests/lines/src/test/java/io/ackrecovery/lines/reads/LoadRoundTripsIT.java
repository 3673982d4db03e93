package io.ackrecovery.lines.reads;

import static io.ackrecovery.it.support.CountedLoads.After.UNLOAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CountedLoads;
import io.ackrecovery.it.support.CountedLoads.Load;
import io.ackrecovery.it.support.StorageRequest;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Limits the round trips in a row that the plug-in adds to a load. {@code bin/benchmark round-trips} has more cases. */
@EnabledOnOs(OS.LINUX)
@Tag("version")
class LoadRoundTripsIT {
    private static final int RECORDS = 42;

    private record Loads(Load plain, Load subscription, Load buffer, Load coordinator) {}

    private static Loads stock;
    private static Loads ours;

    @BeforeAll
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    static void count() throws Exception {
        stock = count(BrokerCluster.STOCK);
        ours = count(BrokerCluster.OURS);
    }

    private static Loads count(String provider) throws Exception {
        try (CountedLoads loads = new CountedLoads(provider, conf -> {})) {
            return new Loads(
                    leastOfTwo(() -> loads.ofPlainTopic(UNLOAD)),
                    leastOfTwo(() -> loads.ofSubscription(RECORDS, UNLOAD)),
                    leastOfTwo(() -> loads.ofBuffer(RECORDS, UNLOAD)),
                    leastOfTwo(() -> loads.ofCoordinator(RECORDS, UNLOAD)));
        }
    }

    /** A broker's first load also fills its caches. */
    private static Load leastOfTwo(Callable<Load> load) throws Exception {
        return Stream.of(load.call(), load.call())
                .min(Comparator.comparingInt((Load each) -> each.toService().size())
                        .thenComparingInt(each -> each.requests().size()))
                .orElseThrow();
    }

    @Test
    void aTopicWithoutTransactionsMakesTheRequestsOfAStockBroker() {
        assertThat(kindsOf(ours.plain())).isNotEmpty().containsExactlyInAnyOrderElementsOf(kindsOf(stock.plain()));
        assertAddsAtMost(0, ours.plain(), stock.plain());
    }

    @Test
    void aSubscriptionAddsNone() {
        assertAddsAtMost(0, ours.subscription(), stock.subscription());
    }

    @Test
    void aTransactionBufferAddsNone() {
        assertAddsAtMost(0, ours.buffer(), stock.buffer());
    }

    /** The list of ledgers before the open; the owner and a sync after the replay; then the stored ids and decisions. */
    @Test
    void aCoordinatorAddsOnlyItsChecks() {
        assertAddsAtMost(3, ours.coordinator(), stock.coordinator());
    }

    private static void assertAddsAtMost(int added, Load own, Load ofStock) {
        assertThat(own.toService().size())
                .as("round trips of%n%s%nagainst stock's%n%s", own.trace(), ofStock.trace())
                .isBetween(1, ofStock.toService().size() + added);
        assertThat(own.toWrite().size())
                .as("round trips of the first write in%n%s", own.trace())
                .isLessThanOrEqualTo(ofStock.toWrite().size());
    }

    private static List<String> kindsOf(Load load) {
        return load.requests().stream().map(StorageRequest::kind).toList();
    }
}
