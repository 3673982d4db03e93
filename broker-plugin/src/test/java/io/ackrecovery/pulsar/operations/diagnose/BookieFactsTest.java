package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.bookkeeper.client.BKException.BKNotEnoughBookiesException;
import org.apache.bookkeeper.client.RackawareEnsemblePlacementPolicy;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.feature.SettableFeatureProvider;
import org.apache.bookkeeper.net.AbstractDNSToSwitchMapping;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.net.BookieSocketAddress;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BookieFactsTest {

    private static final String NO_RACK = "/default-rack";

    /** The policy is BookKeeper's. Like that of Pulsar, it excludes the bookies outside an isolation group. */
    @ParameterizedTest
    @CsvSource({
        "/a /b, 0, false",
        "/a /b, 1, false",
        "/a /b /default-rack, 1, false",
        "/a /a, 0, true",
        "/a /default-rack, 0, true",
        "/default-rack /default-rack, 0, true"
    })
    void aRefusalIsBlamedOnRacksOnlyIfTheyShowIt(String racks, int isolated, boolean lacksRacks) {
        Map<String, String> rackOfHost = new HashMap<>();
        Map<String, BookieId> bookies = new HashMap<>();
        for (String rack : racks.split(" ", -1)) {
            String host = "127.0.0." + (bookies.size() + 2);
            rackOfHost.put(host, rack);
            bookies.put(host, BookieId.parse(host + ":3181"));
        }
        RackawareEnsemblePlacementPolicy policy = new RackawareEnsemblePlacementPolicy() {
            @Override
            public PlacementResult<List<BookieId>> newEnsemble(
                    int size, int write, int ack, Map<String, byte[]> metadata, Set<BookieId> excluded)
                    throws BKNotEnoughBookiesException {
                if (isolated > 0) {
                    excluded.add(bookies.get("127.0.0.2"));
                }
                return super.newEnsemble(size, write, ack, metadata, excluded);
            }
        };
        ClientConfiguration conf = new ClientConfiguration();
        conf.setMinNumRacksPerWriteQuorum(2);
        conf.setEnforceMinNumRacksPerWriteQuorum(true);
        policy.initialize(
                conf,
                Optional.of(new AbstractDNSToSwitchMapping() {
                    @Override
                    public List<String> resolve(List<String> hosts) {
                        return hosts.stream()
                                .map(host -> rackOfHost.getOrDefault(host, NO_RACK))
                                .toList();
                    }

                    @Override
                    public void reloadCachedMappings() {}
                }),
                null,
                SettableFeatureProvider.DISABLE_ALL,
                NullStatsLogger.INSTANCE,
                BookieSocketAddress.LEGACY_BOOKIEID_RESOLVER);
        Set<BookieId> writable = Set.copyOf(bookies.values());
        policy.onClusterChanged(writable, Set.of());

        assertThat(BookieFacts.lacksRacks(policy, new ServiceConfiguration(), writable))
                .isEqualTo(lacksRacks);
    }
}
