package io.ackrecovery.lines.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.awaitility.Awaitility;

/** Bookies that an operator replaces, retires and restarts, one at a time and without a loss. Blocking. */
final class RotatedBookies {

    static final int COUNT = 7;
    private static final int SPARE = 2;

    private final BrokerCluster cluster;
    private final Path data;
    private final MetadataStore store;
    private final BookKeeper client;
    private final List<BookieId> ids;
    private final List<Integer> running = new ArrayList<>(KeyedTopic.range(0, COUNT));
    private final Deque<Integer> unused = new ArrayDeque<>();
    private final Map<Long, List<Long>> ends = new HashMap<>();

    /** The bookies keep their disks in {@code data}, and their cookies in {@code store}. */
    RotatedBookies(BrokerCluster cluster, Path data, MetadataStore store, BookKeeper client) throws Exception {
        this.cluster = cluster;
        this.data = data;
        this.store = store;
        this.client = client;
        ids = cluster.bookieIds().stream().map(BookieId::parse).toList();
        for (int bookie = 0; bookie < SPARE; bookie++) {
            decommission(bookie);
        }
    }

    int any(Random random) {
        return running.get(random.nextInt(running.size()));
    }

    int firstOf(long ledger) throws Exception {
        return ids.indexOf(client.getLedgerMetadata(ledger)
                .get()
                .getAllEnsembles()
                .lastEntry()
                .getValue()
                .get(0));
    }

    void restart(int bookie) throws Exception {
        stop(bookie);
        start(bookie);
    }

    void replace(int bookie) throws Exception {
        start(unused.remove());
        decommission(bookie);
    }

    void decommission(int bookie) throws Exception {
        store.delete("/ledgers/cookies/" + retire(bookie), Optional.empty()).get();
        FileUtils.cleanDirectory(data.resolve("bookies" + bookie).toFile());
        unused.add(bookie);
    }

    /** Stops a bookie and copies its entries to the others, as {@code bookkeeper shell recover} does. Keeps its cookie. */
    BookieId retire(int bookie) {
        stop(bookie);
        // The command fails if a ledger is deleted meanwhile.
        Awaitility.await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> {
            new BookKeeperAdmin(client, new ClientConfiguration()).recoverBookieData(Set.of(ids.get(bookie)));
            return ledgers(-1).stream()
                    .flatMap(ledger -> ledger.getAllEnsembles().values().stream())
                    .noneMatch(ensemble -> ensemble.contains(ids.get(bookie)));
        });
        return ids.get(bookie);
    }

    private void stop(int bookie) {
        cluster.stopBookie(bookie);
        running.remove(Integer.valueOf(bookie));
        awaitRegistrations();
    }

    private void start(int bookie) throws Exception {
        cluster.startBookie(bookie);
        running.add(bookie);
        awaitRegistrations();
    }

    private void awaitRegistrations() {
        Pause.until(() -> new BookKeeperAdmin(client).getAvailableBookies().size() == running.size());
    }

    /** The ledgers with a higher id than this one. */
    List<LedgerMetadata> ledgers(long after) throws Exception {
        List<LedgerMetadata> found = new ArrayList<>();
        for (long id : new BookKeeperAdmin(client).listLedgers()) {
            if (id > after) {
                client.getLedgerMetadata(id)
                        .thenAccept(found::add)
                        .exceptionally(deleted -> null)
                        .get();
            }
        }
        return found;
    }

    /** Compares each ledger that an earlier call has found closed. */
    void assertClosedLedgersUnchanged() throws Exception {
        for (LedgerMetadata ledger : ledgers(-1)) {
            if (ledger.isClosed() || ends.containsKey(ledger.getLedgerId())) {
                List<Long> end = List.of(ledger.getLastEntryId(), ledger.getLength());
                assertThat(end)
                        .as("the end of ledger %d", ledger.getLedgerId())
                        .isEqualTo(ends.computeIfAbsent(ledger.getLedgerId(), id -> end));
            }
        }
    }
}
