package io.ackrecovery.pulsar.operations.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Sets;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.loss.Copies;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.Losses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/** One ledger on six bookies in memory. It begins on the first ones. */
final class FakeLedger implements Copies {

    static final List<BookieId> BOOKIES =
            IntStream.range(0, 6).mapToObj(i -> BookieId.parse("b" + i)).toList();

    private final Map<BookieId, NavigableSet<Long>> disks = new HashMap<>();
    private final Map<BookieId, Reply> lost = new HashMap<>();
    private final Map<BookieId, Long> corrupt = new HashMap<>();
    private LedgerMetadata ledger;
    private long entries;

    FakeLedger(int ensemble, int writeQuorum, int ackQuorum) {
        BOOKIES.forEach(bookie -> disks.put(bookie, new TreeSet<>()));
        ledger = LedgerMetadataBuilder.create()
                .withId(7)
                .withEnsembleSize(ensemble)
                .withWriteQuorumSize(writeQuorum)
                .withAckQuorumSize(ackQuorum)
                .withDigestType(DigestType.CRC32C)
                .withPassword(new byte[0])
                .newEnsembleEntry(0, BOOKIES.subList(0, ensemble))
                .build();
    }

    /** Each entry reaches an ack quorum, and by chance its other bookies. */
    FakeLedger write(int count, Random random) {
        for (long end = entries + count; entries < end; entries++) {
            List<BookieId> ensemble = new ArrayList<>(ledger.getEnsembleAt(entries));
            Collections.rotate(ensemble, (int) -entries);
            List<BookieId> bookies = ensemble.subList(0, ledger.getWriteQuorumSize());
            Collections.shuffle(bookies, random);
            bookies.stream()
                    .limit(random.nextInt(ledger.getAckQuorumSize(), bookies.size() + 1))
                    .forEach(bookie -> disks.get(bookie).add(entries));
        }
        return this;
    }

    void changeEnsemble(Random random) {
        List<BookieId> bookies = new ArrayList<>(BOOKIES);
        Collections.shuffle(bookies, random);
        ledger = LedgerMetadataBuilder.from(ledger)
                .newEnsembleEntry(entries, bookies.subList(0, ledger.getEnsembleSize()))
                .build();
    }

    FakeLedger closeWith(long count) {
        ledger = LedgerMetadataBuilder.from(ledger)
                .withClosedState()
                .withLastEntryId(count - 1)
                .withLength(count)
                .build();
        return this;
    }

    /** The bookie loses its disk, and from then on gives this reply. */
    FakeLedger lose(int bookie, Reply reply) {
        disks.get(BOOKIES.get(bookie)).clear();
        lost.put(BOOKIES.get(bookie), reply);
        return this;
    }

    FakeLedger corrupt(int bookie, long entry) {
        corrupt.put(BOOKIES.get(bookie), entry);
        return this;
    }

    long entries() {
        return entries;
    }

    boolean hasCopy(long entry) {
        return disks.values().stream().anyMatch(disk -> disk.contains(entry));
    }

    NamedBookies name(Set<String> ids) {
        return new NamedBookies(
                ids,
                disks.keySet(),
                () -> Set.copyOf(Sets.filter(disks.keySet(), bookie -> lost.get(bookie) != Reply.DISCONNECTED)));
    }

    LedgerLoss survey(NamedBookies named) {
        return new LedgerSurvey(this, named, Losses.NONE, () -> {}).run(0, -1);
    }

    @Override
    public LedgerMetadata ledger() {
        return ledger;
    }

    @Override
    public CompletableFuture<Copy> of(BookieId bookie, long entry) {
        NavigableSet<Long> disk = disks.get(bookie);
        long id = entry < 0 && !disk.isEmpty() ? disk.last() : entry;
        return completedFuture(
                disk.contains(id)
                        ? new Copy(
                                corrupt.getOrDefault(bookie, -1L) == id ? Reply.WRONG_DIGEST : Reply.INTACT,
                                id,
                                id - 1,
                                id + 1)
                        : Copy.none(lost.getOrDefault(bookie, Reply.NO_ENTRY)));
    }

    @Override
    public CompletableFuture<Copy> fence(BookieId bookie) {
        throw new AssertionError("a survey changes nothing");
    }

    /** A bookie that answers "unknown" must be recognized without its cookie. */
    @Override
    public CompletableFuture<Boolean> isYounger(BookieId bookie) {
        return completedFuture(lost.get(bookie) == Reply.NO_LEDGER);
    }
}
