package io.ackrecovery.it.support;

import com.google.common.cache.Cache;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.RegistrationClient;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.policies.data.PersistencePolicies;

/**
 * A Pulsar cluster in this JVM that is shaped like production: two brokers behind one address, four bookies, two copies
 * of each entry, 16 coordinators, eight replay threads, bounded queues in the bookies, and latency to bookies and
 * metadata. Blocking.
 */
public final class ProductionCluster implements AutoCloseable {
    private static final int BROKERS = 2;
    private static final int BOOKIES = 4;
    private static final int COORDINATORS = 16;
    private static final int COPIES = 2;
    private static final Duration BOOKIE_LATENCY = Duration.ofMillis(2);
    private static final Duration METADATA_LATENCY = Duration.ofMillis(10);

    /** Ensemble, write quorum and ack quorum. */
    public enum Quorums {
        /** 2/2/2, the default. */
        MIRRORED(2, COPIES),
        /** 3/2/2. */
        STRIPED(3, COPIES),
        /** 3/3/2, with which a bookie may lack entries. */
        TRIPLED(3, 3);

        private final int ensemble;
        private final int copies;

        Quorums(int ensemble, int copies) {
            this.ensemble = ensemble;
            this.copies = copies;
        }
    }

    /** What can happen to a bookie. */
    public enum Fault {
        /** It shuts down, and is no longer registered. */
        STOP,
        /** It stays registered, and each request breaks its connection. */
        CUT,
        /** It stays registered, and requests wait until it is healed. */
        HANG
    }

    /** The latest first. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    private final List<BookieLink> links = new ArrayList<>();
    private final List<RunningBroker> brokers = new ArrayList<>();
    private final Set<Integer> stopped = new HashSet<>();
    private final BrokerCluster cluster;
    private final TcpRelay metadata;
    private final TcpRelay service;
    private final TcpRelay web;
    private final String provider;
    private final Consumer<ServiceConfiguration> change;

    /** Starts everything. The parameters are those of {@link BrokerCluster#start}. */
    public ProductionCluster(String provider, Consumer<ServiceConfiguration> change) throws Exception {
        this(provider, change, BROKERS, BookieSettings.quick());
    }

    public ProductionCluster(String provider, Consumer<ServiceConfiguration> change, ServerConfiguration ofBookies)
            throws Exception {
        this(provider, change, BROKERS, ofBookies);
    }

    /** For brokers in other processes, which need {@link #configure}. */
    public static ProductionCluster withoutBrokers() throws Exception {
        return withoutBrokers(BookieSettings.quick());
    }

    public static ProductionCluster withoutBrokers(ServerConfiguration ofBookies) throws Exception {
        return new ProductionCluster(BrokerCluster.STOCK, conf -> {}, 0, ofBookies);
    }

    private ProductionCluster(
            String provider, Consumer<ServiceConfiguration> change, int count, ServerConfiguration ofBookies)
            throws Exception {
        this.provider = provider;
        this.change = change;
        try {
            cluster = keep(new BrokerCluster(BOOKIES, null, ofBookies));
            cluster.setCoordinators(COORDINATORS);
            for (BookieServer bookie : cluster.bookies()) {
                BookieLink link = new BookieLink(BOOKIE_LATENCY);
                link.attach(bookie);
                links.add(link);
            }
            metadata = keep(new TcpRelay(List.of(cluster.zooKeeperPort()), METADATA_LATENCY));
            for (int i = 0; i < count; i++) {
                addBroker();
            }
            service = keep(TcpRelay.balancing(brokers, PulsarService::getBrokerListenPort));
            web = keep(TcpRelay.balancing(brokers, PulsarService::getListenPortHTTP));
        } catch (Exception failed) {
            close();
            throw failed;
        }
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    /** Clients reach a later broker only through lookups. */
    public RunningBroker addBroker() throws Exception {
        return addBroker(provider, change);
    }

    /** With its own provider and settings. */
    public RunningBroker addBroker(String ownProvider, Consumer<ServiceConfiguration> ownChange) throws Exception {
        Consumer<ServiceConfiguration> production = conf -> configure(conf, metadataUrl());
        RunningBroker broker = keep(cluster.run(ownProvider, production.andThen(ownChange)));
        brokers.add(broker);
        return broker;
    }

    /** The bookies, and the metadata store without its latency. */
    public BrokerCluster storage() {
        return cluster;
    }

    public String metadataUrl() {
        return "zk:" + metadata.address();
    }

    public static void configure(ServiceConfiguration conf, String metadataUrl) {
        conf.setMetadataStoreUrl(metadataUrl);
        conf.setConfigurationMetadataStoreUrl(conf.getMetadataStoreUrl());
        BrokerCluster.setCopies(conf, COPIES);
        conf.setManagedLedgerMaxEntriesPerLedger(new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger());
        conf.setNumTransactionReplayThreadPoolSize(8);
    }

    /** Each connection reaches the next broker. */
    public String serviceUrl() {
        return "pulsar://" + service.address();
    }

    /** Each connection reaches the next broker. */
    public String webUrl() {
        return "http://" + web.address();
    }

    public List<RunningBroker> brokers() {
        return List.copyOf(brokers);
    }

    /** Creates a namespace that this broker owns, and returns the prefix of its topics. */
    public String createNamespace(RunningBroker owner, String name, Quorums quorums) throws Exception {
        String namespace = "public/" + name;
        owner.own(namespace);
        owner.broker()
                .getAdminClient()
                .namespaces()
                .setPersistence(namespace, new PersistencePolicies(quorums.ensemble, quorums.copies, COPIES, 1));
        return "persistent://" + namespace + "/";
    }

    /** Empties the bookies' write caches now. Otherwise that happens at any time, and slows down the next read. */
    public void flushBookies() throws IOException {
        for (BookieServer bookie : cluster.bookies()) {
            bookie.getBookie().getLedgerStorage().flush();
        }
    }

    /** How late each request reaches its bookie. */
    public void setBookieLatency(Duration latency) {
        links.forEach(link -> link.setLatency(latency));
    }

    /** Lets each read of these ledgers reach its bookie this much later. Replaces the previous ledgers. */
    public void delayReads(Set<Long> ledgers, Duration delay) {
        links.forEach(link -> link.delayReads(ledger -> ledgers.contains(ledger) ? delay : Duration.ZERO));
    }

    /** The reads of each bookie. */
    public List<BookieLoad> loads() {
        return links.stream().map(BookieLink::load).toList();
    }

    /** How often a broker has quarantined a bookie, or would at its next health check. Ends the quarantines. */
    public int quarantines() throws ReflectiveOperationException {
        int count = 0;
        for (RunningBroker running : brokers) {
            BookKeeper client = running.broker().getBookKeeperClient();
            Object watcher = Interception.field(BookKeeper.class, "bookieWatcher", client);
            Cache<?, ?> quarantined =
                    (Cache<?, ?>) Interception.field(watcher.getClass(), "quarantinedBookies", watcher);
            count += quarantined.asMap().size()
                    + client.getClientCtx().getBookieClient().getFaultyBookies().size();
            quarantined.invalidateAll();
        }
        return count;
    }

    /** The numbers of the bookies in the ledger's first ensemble. */
    public List<Integer> bookiesOf(long ledger) throws Exception {
        LedgerMetadata stored = brokers.get(0)
                .broker()
                .getBookKeeperClient()
                .getLedgerMetadata(ledger)
                .get(30, TimeUnit.SECONDS);
        return stored.getEnsembleAt(0).stream()
                .map(BookieId::getId)
                .map(cluster.bookieIds()::indexOf)
                .toList();
    }

    /** From this entry of the ledger on, each entry is missing on one bookie of the ensemble, in turn. */
    public void hideInTurn(long ledger, long from) throws Exception {
        List<Integer> bookies = bookiesOf(ledger);
        for (int bookie : bookies) {
            loads().get(bookie)
                    .hide(ledger, entry -> entry >= from && entry % bookies.size() == bookies.indexOf(bookie));
        }
    }

    /** Lets the ledgers of these steps be created on the given bookies, by stopping the others meanwhile. */
    public <T> T writeOn(List<Integer> bookies, Callable<T> steps) throws Exception {
        inject(
                Fault.STOP,
                IntStream.range(0, BOOKIES)
                        .boxed()
                        .filter(other -> !bookies.contains(other))
                        .toList());
        try {
            return steps.call();
        } finally {
            heal();
        }
    }

    /** Bookies are numbered from 0. The fault lasts until {@link #heal}. */
    public void inject(Fault fault, List<Integer> bookies) {
        for (int bookie : bookies) {
            switch (fault) {
                case STOP -> {
                    cluster.stopBookie(bookie);
                    stopped.add(bookie);
                }
                case CUT -> links.get(bookie).cut();
                case HANG -> links.get(bookie).hang();
            }
        }
        awaitRegistrations();
    }

    /** Returns as soon as the bookie accepts requests. */
    public void heal(int bookie) throws Exception {
        links.get(bookie).heal();
        if (stopped.remove(bookie)) {
            cluster.startBookie(bookie);
            links.get(bookie).attach(cluster.bookies().get(bookie));
        }
    }

    public void heal() throws Exception {
        for (int bookie = 0; bookie < BOOKIES; bookie++) {
            heal(bookie);
        }
        awaitRegistrations();
    }

    private void awaitRegistrations() {
        for (RunningBroker running : brokers) {
            RegistrationClient registrations = running.broker()
                    .getBookKeeperClient()
                    .getMetadataClientDriver()
                    .getRegistrationClient();
            Pause.until(
                    () -> registrations.getWritableBookies().get().getValue().size() == BOOKIES - stopped.size());
        }
    }

    /** The brokers lose their connections to the metadata store, and resume their sessions. */
    public void interruptMetadata() {
        metadata.dropConnections();
    }

    @Override
    public void close() {
        links.forEach(BookieLink::heal);
        IllegalStateException failure = new IllegalStateException("a part of the Pulsar cluster did not stop");
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception failed) {
                failure.addSuppressed(failed);
            }
        }
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
