package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.VirtualTiming;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.budget.ReadBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.junit.jupiter.api.Test;

class ReadPipelineTest {

    private static final int ENTRIES = 2_000;
    private static final int PER_READ = 10;
    private static final int BYTES = 2_000;
    private static final long BUDGET = 25 * BYTES;

    private final SlowHandle handle = new SlowHandle();
    private final ReadBudget budget = new ReadBudget(BUDGET, BUDGET, 0, new VirtualTiming());
    private final Claim claim = TestReaders.claimIn(budget);

    private record Request(long first, int count, CompletableFuture<LedgerEntries> response) {}

    /** Responds when the test says so. */
    private static final class SlowHandle extends FakeHandle {

        final List<Request> open = new ArrayList<>();
        long length = ENTRIES;

        SlowHandle() {
            super(1, Collections.nCopies(ENTRIES, new byte[1]));
        }

        @Override
        public CompletableFuture<LedgerEntries> readAsync(long first, long last) {
            Request request = new Request(first, (int) (last - first + 1), new CompletableFuture<>());
            open.add(request);
            return request.response();
        }

        @Override
        public long getLength() {
            return length;
        }

        void respond(int index, int atMost) {
            Request request = open.remove(index);
            long last = request.first() + Math.min(atMost, request.count()) - 1;
            request.response().complete(entries(request.first(), last).join());
        }

        void respondToAll() {
            while (!open.isEmpty()) {
                respond(0, ENTRIES);
            }
        }
    }

    private ReadPipeline pipeline(SlowHandle ledger, Duration expiry) {
        return new ReadPipeline(TestReaders.of(ledger, 1), expiry);
    }

    private ReadPipeline afterReads(SlowHandle ledger, int reads) {
        ReadPipeline pipeline = pipeline(ledger, Duration.ofHours(1));
        for (long i = 0; i < reads; i++) {
            pipeline.read(i * PER_READ, ENTRIES, PER_READ, BYTES, claim);
            ledger.respond(0, ENTRIES);
        }
        return pipeline;
    }

    @Test
    void aRetryInAnOutageCostsOneRead() {
        ReadPipeline pipeline = afterReads(handle, 0);
        for (int attempt = 0; attempt < 3; attempt++) {
            pipeline.read(0, ENTRIES, PER_READ, BYTES, claim);
            assertThat(handle.open).hasSize(1);
            handle.open.remove(0).response().completeExceptionally(new IOException());
        }
    }

    @Test
    void theDepthGrowsToHalfOfWhatOthersLeaveOfTheBudget() {
        SlowHandle second = new SlowHandle();
        afterReads(handle, 30);
        afterReads(second, 30);

        assertThat(handle.open.size()).isBetween(10, 12);
        assertThat(second.open.size()).isBetween(5, 7);
    }

    @Test
    void aReplayContinuesWithoutBudget() {
        while (claim.roomInAdvance(1, 0).isPresent()) {
            assertThat(budget.total()).isLessThan(BUDGET);
        }
        afterReads(handle, 30);

        assertThat(handle.open).isEmpty();
        assertThat(handle.buffers).hasSize(30 * PER_READ);
    }

    @Test
    void aLedgerThatMayHaveHugeEntriesGetsNoMoreRequestsThanFromPulsar() {
        handle.length = 1L << 30;
        afterReads(handle, 30).read(30L * PER_READ, ENTRIES, PER_READ, BYTES, claim);

        assertThat(handle.open.stream().mapToInt(Request::count).sum()).isEqualTo(100);
    }

    @Test
    void nothingIsRequestedBehindAFailedRead() {
        ReadPipeline pipeline = afterReads(handle, 2);
        handle.open.remove(1).response().completeExceptionally(new IOException());
        handle.respondToAll();

        assertThat(pipeline.read(20, ENTRIES, PER_READ, BYTES, claim).entries()).isCompleted();
        assertThat(pipeline.read(30, ENTRIES, PER_READ, BYTES, claim).entries()).isCompletedExceptionally();
        assertThat(handle.open).isEmpty();
    }

    @Test
    void aCallerThatHasStoppedLosesItsBudget() {
        ReadPipeline pipeline = pipeline(handle, Duration.ofMillis(50));
        pipeline.read(0, ENTRIES, PER_READ, BYTES, claim);
        handle.respondToAll();
        pipeline.read(PER_READ, ENTRIES, PER_READ, BYTES, claim);
        assertThat(budget.total()).isPositive();
        handle.respondToAll();

        await().until(() -> budget.total() == 0);
    }

    @Test
    void readsInAdvanceAgainAfterAPause() {
        ReadPipeline pipeline = pipeline(handle, Duration.ofMillis(50));
        pipeline.read(0, ENTRIES, PER_READ, BYTES, claim);
        handle.respondToAll();
        pipeline.read(PER_READ, ENTRIES, PER_READ, BYTES, claim);
        handle.respondToAll();
        await().until(() -> budget.total() == 0);

        int most = 0;
        for (long next = 2 * PER_READ; next < ENTRIES / 2; next += PER_READ) {
            pipeline.read(next, ENTRIES, PER_READ, BYTES, claim);
            most = Math.max(most, handle.open.size());
            handle.respondToAll();
        }

        assertThat(most).isGreaterThan(1);
    }

    @Test
    void aCallerThatJumpsWastesFewReads() {
        ReadPipeline pipeline = afterReads(handle, 0);
        int asked = 0;

        for (long next = 0; next < ENTRIES - PER_READ; next += PER_READ + ++asked % 2) {
            pipeline.read(next, ENTRIES, PER_READ, BYTES, claim);
            handle.respondToAll();
        }

        assertThat(handle.buffers).hasSizeLessThan(asked * PER_READ * 12 / 10);
    }

    @Test
    void aCallerThatAsksAgainGetsTheReadThatIsQueued() {
        ReadPipeline pipeline = afterReads(handle, 0);
        pipeline.read(0, ENTRIES, PER_READ, BYTES, claim);

        LedgerRead again = pipeline.read(0, ENTRIES, PER_READ, BYTES, claim);
        handle.respond(0, ENTRIES);

        assertThat(again.entries().getNow(List.of())).hasSize(PER_READ);
        assertThat(handle.open).isEmpty();
    }

    /** Responses are reordered, short or failed, and the caller times out, skips and changes its limit. */
    @Test
    void theCallerGetsExactlyWhatItAsksFor() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            SlowHandle ledger = new SlowHandle();
            ReadPipeline pipeline = pipeline(ledger, Duration.ofHours(1));
            long end = random.nextInt(1, ENTRIES);
            for (long next = 0; next < end; next += random.nextInt(200) == 0 ? random.nextInt(30) : 0) {
                int limit = random.nextInt(100) == 0 ? random.nextInt(1, 2 * PER_READ) : PER_READ;
                LedgerRead read = pipeline.read(next, end, limit, BYTES, claim);
                assertThat(read.count()).as("seed %d", seed).isBetween(1, limit);
                assertThat(ledger.open).allMatch(request -> request.first() + request.count() <= end);
                assertThat(budget.total()).isBetween(0L, BUDGET);
                while (!read.entries().isDone() && random.nextInt(300) != 0) {
                    respondSomehow(ledger, random);
                }
                if (read.entries().isCompletedExceptionally()) {
                    assertThatThrownBy(read.entries()::join).hasRootCauseMessage(next + "+" + read.count());
                    continue;
                }
                for (LogEntry entry : read.entries().getNow(List.of())) {
                    assertThat(entry.position().entryId()).as("seed %d", seed).isEqualTo(next++);
                }
            }
            pipeline.close();
            ledger.respondToAll();
            assertThat(budget.total()).as("seed %d", seed).isZero();
            assertThat(ledger.buffers).allMatch(buffer -> buffer.refCnt() == 0);
        }
    }

    private static void respondSomehow(SlowHandle ledger, Random random) {
        int index = random.nextInt(ledger.open.size());
        if (random.nextInt(50) == 0) {
            Request request = ledger.open.remove(index);
            request.response().completeExceptionally(new IOException(request.first() + "+" + request.count()));
        } else {
            ledger.respond(index, random.nextInt(1, 4 * PER_READ));
        }
    }
}
