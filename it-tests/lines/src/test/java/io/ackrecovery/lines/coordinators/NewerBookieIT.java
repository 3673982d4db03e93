package io.ackrecovery.lines.coordinators;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A bookie is newer than a coordinator's last ledger, and has lost nothing. The result must be a stock broker's. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class NewerBookieIT {

    /** No client loads it. */
    private static final long COORDINATOR = 30;

    @AutoClose
    private ProductionCluster cluster;

    private RunningBroker broker;
    private Coordinators coordinators;
    private BookKeeper client;
    private List<String> ids;

    static Stream<String> providers() {
        return Stream.of(BrokerCluster.STOCK, BrokerCluster.OURS);
    }

    private void start(String provider) throws Exception {
        cluster = ProductionCluster.withoutBrokers();
        broker = cluster.addBroker(provider, conf -> {});
        coordinators = Coordinators.of(broker.broker());
        client = broker.broker().getBookKeeperClient();
        ids = cluster.storage().bookieIds();
    }

    @ParameterizedTest
    @MethodSource("providers")
    void theLastRecordGetsTwoCopiesIfItHangsAtACrash(String provider) throws Exception {
        start(provider);
        long ledger = loadOnFirstTwoBookies();
        renewCookie(1);
        coordinators.beginMany(COORDINATOR, 3);
        coordinators.unload(COORDINATOR);
        Pause.until(() -> metadata(ledger).isClosed());
        // What a crash leaves while the last record waits for the bookie.
        LedgerDamage.reopen(client, ledger);
        cluster.loads().get(1).hide(ledger, entry -> entry == 2);
        cluster.inject(Fault.HANG, List.of(1));

        assertThat(coordinators.connect(COORDINATOR)).succeedsWithin(Duration.ofMinutes(3));

        assertThat(LedgerDamage.copiesOf(metadata(ledger), 2)).hasSize(2).doesNotContain(ids.get(1));
        cluster.heal();
        coordinators.unload(COORDINATOR);
        cluster.inject(Fault.STOP, List.of(0));
        coordinators.loadEventually(COORDINATOR);
        assertThat(coordinators.unfinished(COORDINATOR)).containsExactly(0L, 1L, 2L);
        assertThat(coordinators.begin(COORDINATOR).getLeastSigBits()).isEqualTo(3);
    }

    @ParameterizedTest
    @MethodSource("providers")
    void anIdleCoordinatorKeepsItsCounterIfItMovesWhileTheOlderBookieRestarts(String provider) throws Exception {
        start(provider);
        loadOnFirstTwoBookies();
        coordinators.beginMany(COORDINATOR, 3);
        coordinators.unload(COORDINATOR);
        long ledger = loadOnFirstTwoBookies();
        renewCookie(2);
        renewCookie(3);
        new BookKeeperAdmin(client, new ClientConfiguration())
                .recoverBookieData(ledger, Set.of(BookieId.parse(ids.get(0))), false, false);
        assertThat(cluster.bookiesOf(ledger)).contains(1).doesNotContain(0);
        cluster.inject(Fault.STOP, List.of(1));

        coordinators.unload(COORDINATOR);
        coordinators.loadEventually(COORDINATOR);

        assertThat(coordinators.begin(COORDINATOR).getLeastSigBits()).isEqualTo(3);
    }

    /** Returns the coordinator's new ledger. */
    private long loadOnFirstTwoBookies() throws Exception {
        return cluster.writeOn(List.of(0, 1), () -> {
            coordinators.load(COORDINATOR);
            return Collections.max(coordinators.ledgers(COORDINATOR));
        });
    }

    /** As if the bookie had been added now. */
    private void renewCookie(int bookie) throws Exception {
        MetadataStore store = broker.broker().getLocalMetadataStore();
        String path = "/ledgers/cookies/" + ids.get(bookie);
        byte[] cookie = store.get(path).get().orElseThrow().getValue();
        store.delete(path, Optional.empty()).get();
        store.put(path, cookie, Optional.empty()).get();
    }

    private LedgerMetadata metadata(long ledger) throws Exception {
        return client.getLedgerMetadata(ledger).get();
    }
}
