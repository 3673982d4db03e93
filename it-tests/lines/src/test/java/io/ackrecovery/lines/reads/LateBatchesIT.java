package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BatchClient;
import io.ackrecovery.it.support.BookieLink;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.processor.RequestProcessor;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieRequestHandler;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A bookie answers batch reads after the client has given them up. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class LateBatchesIT {
    private static final String TOPIC = "persistent://public/default/late-batches";
    private static final int ENTRIES = 5_000;

    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    @Test
    @SuppressWarnings("try") // An interrupt while a client closes fails the test.
    @Tag("I18")
    void aLateAnswerPinsNoMemory() throws Exception {
        UnpooledByteBufAllocator ours = new UnpooledByteBufAllocator(true, true);
        UnpooledByteBufAllocator control = new UnpooledByteBufAllocator(true, true);
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS);
                BookKeeper batchClient = newClient(cluster, ours);
                BookKeeper plainClient = newClient(cluster, control)) {
            BookieLink.intercept(cluster.bookies().get(0), this::holdBatchReads);
            BookieId bookie = cluster.bookies().get(0).getBookieId();
            broker.client().subscribe(TOPIC).close();
            BatchClient.replace(broker.broker(), batchClient);
            long ledger = SubscriptionLogs.write(
                            broker.broker(), TOPIC, TransactionClient.SUBSCRIPTION, ENTRIES, Acks.distinct(ENTRIES))
                    .get(0)
                    .getLedgerId();
            // The first load finds out that the bookie has batch reads.
            broker.unload(TOPIC);
            broker.client().subscribe(TOPIC).close();

            for (int connection = 0; connection < 2; connection++) {
                ((BookieClientImpl) batchClient.getClientCtx().getBookieClient())
                        .lookupClient(bookie)
                        .disconnect(true);
                reloadWithLateAnswers(broker);
                readOnSameConnection(batchClient, bookie, ledger);
                Awaitility.await()
                        .untilAsserted(() ->
                                assertThat(ours.metric().usedDirectMemory()).isZero());
            }

            released = new CompletableFuture<>();
            CompletableFuture<Integer> timedOut = new CompletableFuture<>();
            plainClient
                    .getClientCtx()
                    .getBookieClient()
                    .batchReadEntries(
                            bookie,
                            ledger,
                            0,
                            100,
                            1 << 20,
                            (code, id, first, entries, context) -> timedOut.complete(code),
                            null,
                            BookieProtocol.FLAG_NONE);
            assertThat(timedOut.get()).isEqualTo(BKException.Code.TimeoutException);
            release();
            readOnSameConnection(plainClient, bookie, ledger);
            Awaitility.await()
                    .untilAsserted(() -> assertThat(control.metric().usedDirectMemory())
                            .as("what BookKeeper alone leaks")
                            .isGreaterThan(100 * 32));
        }
    }

    private void reloadWithLateAnswers(RunningBroker broker) throws Exception {
        broker.unload(TOPIC);
        held.set(0);
        released = new CompletableFuture<>();
        CompletableFuture<Consumer<Integer>> consumer = broker.client().subscribeAsync(TOPIC);
        // The replay reads again only after its first read has timed out.
        Pause.until(() -> held.get() > 1 || consumer.isDone());
        assertThat(held).hasPositiveValue();
        release();
        consumer.get().close();
        PendingAckHandleImpl handle =
                (PendingAckHandleImpl) broker.subscription(TOPIC).getPendingAckHandle();
        assertThat(handle.getIndividualAckPositions()).hasSize(ENTRIES);
    }

    /** Waits until the bookie has the held reads: its event loop may take a new request before a queued task. */
    private void release() {
        released.complete(null);
        Pause.until(() -> waiting.get() == 0);
    }

    /** Its answer follows the late ones. The entry does not exist, so the answer keeps no buffer. */
    private static void readOnSameConnection(BookKeeper client, BookieId bookie, long ledger) throws Exception {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        client.getClientCtx()
                .getBookieClient()
                .readEntry(
                        bookie,
                        ledger,
                        ENTRIES,
                        (code, id, entry, buffer, context) -> answer.complete(code),
                        null,
                        BookieProtocol.FLAG_NONE);
        answer.get();
    }

    private static BookKeeper newClient(BrokerCluster cluster, UnpooledByteBufAllocator allocator) throws Exception {
        ClientConfiguration conf = new ClientConfiguration()
                .setMetadataServiceUri("metadata-store:" + cluster.metadataUrl())
                .setUseV2WireProtocol(true)
                .setReadEntryTimeout(2)
                .setTimeoutMonitorIntervalSec(1);
        return BookKeeper.forConfig(conf).allocator(allocator).build();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The client notices a request that is not answered.
    private Object holdBatchReads(Object real, Method method, Object[] arguments) throws Throwable {
        if (!method.getName().equals("processRequest")
                || !(arguments[0] instanceof BookieProtocol.BatchedReadRequest request)
                || Interception.field(BookieProtocol.Request.class, "ledgerId", request)
                        .equals(Long.MAX_VALUE)) {
            return Interception.proceed(real, method, arguments);
        }
        BookieRequestHandler connection = (BookieRequestHandler) arguments[1];
        waiting.incrementAndGet();
        held.incrementAndGet();
        released.thenRunAsync(
                () -> {
                    ((RequestProcessor) real).processRequest(request, connection);
                    waiting.decrementAndGet();
                },
                connection.ctx().executor());
        return null;
    }
}
