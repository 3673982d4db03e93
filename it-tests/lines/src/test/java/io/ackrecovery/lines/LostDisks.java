package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.RunningBroker;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.bookkeeper.bookie.BookieImpl;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.EnsemblePlacementPolicy;
import org.apache.bookkeeper.client.EnsemblePlacementPolicy.PlacementResult;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;

/**
 * Nine bookies, of which three go away and three come back with empty disks. The logs that a test has placed on them
 * lose data, and nothing else does. Blocking.
 */
final class LostDisks implements AutoCloseable {

    private static final List<Integer> GONE = List.of(0, 1, 2);
    private static final List<Integer> WIPED = List.of(3, 4, 5);
    private static final List<Integer> SAFE = List.of(6, 7, 8);

    /** A ledger with the ack quorum 2 that loses this many bookies of its first ensemble. */
    record Loss(int ensemble, int copies, int lost, boolean isWiped) {

        /** The quorums 2/2/2, 3/2/2 and 3/3/2, each with as many bookies gone or wiped as an entry has copies. */
        static Stream<Loss> all() {
            return Stream.of(false, true)
                    .flatMap(isWiped -> Stream.of(
                            new Loss(2, 2, 2, isWiped), new Loss(3, 2, 2, isWiped), new Loss(3, 3, 3, isWiped)));
        }

        private List<Integer> bookies() {
            return Stream.concat(
                            SAFE.stream().limit(ensemble - lost),
                            (isWiped ? WIPED : GONE).stream().limit(lost))
                    .toList();
        }

        @Override
        public String toString() {
            return "%d%d2-%s-%d".formatted(ensemble, copies, isWiped ? "wiped" : "gone", lost);
        }
    }

    private final BrokerCluster cluster = new BrokerCluster(GONE.size() + WIPED.size() + SAFE.size());
    private final List<BookieId> ids =
            cluster.bookieIds().stream().map(BookieId::parse).toList();
    private final Map<String, Loss> next = new ConcurrentHashMap<>();

    LostDisks() throws Exception {}

    BrokerCluster cluster() {
        return cluster;
    }

    /** Runs the stock broker that writes the logs. */
    RunningBroker runWriter() throws Exception {
        RunningBroker writer = cluster.run(BrokerCluster.STOCK, conf -> {
            configure(conf);
            // Its first ledgers exist before the placement is replaced.
            conf.setManagedLedgerDefaultEnsembleSize(ids.size());
            conf.setManagedLedgerDefaultWriteQuorum(ids.size());
        });
        replacePlacement(writer.broker().getBookKeeperClient());
        Object schemas = writer.broker().getSchemaStorage();
        replacePlacement((BookKeeper) Interception.field(schemas.getClass(), "bookKeeper", schemas));
        BrokerCluster.setCopies(writer.broker().getConfiguration(), 2);
        Coordinators.of(writer.broker()).unload(0);
        Coordinators.of(writer.broker()).load(0);
        return writer;
    }

    private void replacePlacement(BookKeeper client) throws ReflectiveOperationException {
        Object watcher = client.getClientCtx().getBookieWatcher();
        Object real = Interception.field(watcher.getClass(), "placementPolicy", watcher);
        Interception.setField(
                watcher.getClass(),
                "placementPolicy",
                watcher,
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {EnsemblePlacementPolicy.class},
                        (proxy, method, arguments) -> switch (method.getName()) {
                            case "newEnsemble" -> placed(ensemble((int) arguments[0], (Map<?, ?>) arguments[3]));
                            case "replaceBookie" ->
                                placed(SAFE.stream()
                                        .map(ids::get)
                                        .filter(bookie -> !((List<?>) arguments[4]).contains(bookie)
                                                && !((Set<?>) arguments[6]).contains(bookie))
                                        .findFirst()
                                        .orElseThrow(BKException.BKNotEnoughBookiesException::new));
                            default -> method.invoke(real, arguments);
                        }));
    }

    static void configure(ServiceConfiguration conf) {
        BrokerCluster.useDefaults(conf);
        BrokerCluster.keepMessages(conf);
        BrokerCluster.setCopies(conf, 2);
    }

    private static <T> PlacementResult<T> placed(T bookies) {
        return PlacementResult.of(bookies, EnsemblePlacementPolicy.PlacementPolicyAdherence.MEETS_STRICT);
    }

    private List<BookieId> ensemble(int size, Map<?, ?> metadata) {
        Loss loss =
                metadata.get("pulsar/managed-ledger") instanceof byte[] log && !metadata.containsKey("pulsar/cursor")
                        ? next.remove(new String(log, StandardCharsets.UTF_8))
                        : null;
        return new ArrayList<>((loss == null ? SAFE : loss.bookies())
                .stream().limit(size).map(ids::get).toList());
    }

    /** The steps must open this managed ledger. The ledger that it then begins will suffer the loss. */
    void place(RunningBroker writer, String log, Loss loss, RunningBroker.Steps open) throws Exception {
        ServiceConfiguration conf = writer.broker().getConfiguration();
        conf.setManagedLedgerDefaultEnsembleSize(loss.ensemble());
        conf.setManagedLedgerDefaultWriteQuorum(loss.copies());
        next.put(log, loss);
        open.run();
        assertThat(next).isEmpty();
        BrokerCluster.setCopies(conf, 2);
    }

    void kill() {
        doomed().forEach(cluster::stopBookie);
    }

    private static Stream<Integer> doomed() {
        return Stream.concat(GONE.stream(), WIPED.stream());
    }

    /** The ids of the bookies that are gone or wiped. */
    List<String> lostIds() {
        return doomed().map(ids::get).map(BookieId::getId).toList();
    }

    /** Formats the disks of the wiped bookies, and starts them under their ids. */
    void startWiped() throws Exception {
        MetadataStore store = MetadataStoreFactory.create(
                cluster.metadataUrl(), MetadataStoreConfig.builder().build());
        try {
            for (int bookie : WIPED) {
                Object conf = Interception.field(
                        BookieServer.class, "conf", cluster.bookies().get(bookie));
                assertThat(BookieImpl.format((ServerConfiguration) conf, false, true))
                        .isTrue();
                store.delete("/ledgers/cookies/" + ids.get(bookie), Optional.empty())
                        .get();
                cluster.startBookie(bookie);
            }
        } finally {
            store.close();
        }
    }

    /** The bookies that were gone return with their data. */
    void startGone() throws Exception {
        for (int bookie : GONE) {
            cluster.startBookie(bookie);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
