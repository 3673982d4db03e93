package io.ackrecovery.lines.guards;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LiveDefects;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TransactionBufferClientException.RequestTimeoutException;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClientException.InvalidTxnStatusException;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClientException.TransactionNotFoundException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client's attempt to end a transaction meets that of the guard {@code given-up-end} at each of its steps. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("version")
class GivenUpEndIT {

    private static final Duration SHORT_PATIENCE = Duration.ofMillis(400);

    /** Longer than the broker's pause between two attempts, and than a query on a busy machine. */
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(4);

    /** By the number of a transaction: stand-ins for its next requests to a topic. */
    private static final Map<Long, Queue<Request>> NEXT_REQUESTS = new ConcurrentHashMap<>();

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static TransactionClient patient;
    private static Coordinators coordinators;
    private static TappedLog log;
    private static int topics;
    private static long lastCopy = 800;

    private DirectSubscription orders;
    private TxnID id;

    /** What happens to the request of the overtaken attempt after the guard has ended the transaction. */
    enum Late {
        ARRIVES,
        TIMES_OUT
    }

    /** What reads a transaction without being able to end it. */
    enum Look {
        ADMIN_QUERY,
        CONFLICTING_ACK,
        LATE_SEND,
        REFUSED_ABORT
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, LiveDefects::configure);
        patient = new TransactionClient(broker.broker(), Duration.ofMinutes(5));
        coordinators = Coordinators.of(broker.broker());
        log = new TappedLog(service().getStores().get(TransactionCoordinatorID.get(0)));
        Interception.wrapField(
                TransactionMetadataStoreService.class, "tbClient", service(), (real, method, arguments) -> {
                    Queue<Request> next = method.getName().endsWith("OnTopic") ? NEXT_REQUESTS.get(arguments[2]) : null;
                    Request request = next == null ? null : next.poll();
                    if (request == null) {
                        return Interception.proceed(real, method, arguments);
                    }
                    request.made().complete(null);
                    return request.sent().thenCompose(go -> {
                        try {
                            return (CompletableFuture<?>) Interception.proceed(real, method, arguments);
                        } catch (Throwable failure) {
                            return CompletableFuture.failedFuture(failure);
                        }
                    });
                });
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            patient.close();
            broker.close();
        } finally {
            cluster.close();
        }
    }

    @AfterEach
    void releaseLog() throws Exception {
        log.release();
    }

    /** The topic has the messages 0 to 2. The transaction acknowledges 0 cumulatively, and sends 3. */
    @BeforeEach
    void begin() throws Exception {
        coordinators.shortenPatience(0, SHORT_PATIENCE);
        orders = new DirectSubscription(broker, "overtaken-" + topics++, 3, 1);
        Transaction transaction = patient.begin();
        id = transaction.getTxnID();
        await(patient.coordinators().addSubscriptionToTxnAsync(id, orders.topic(), TransactionClient.SUBSCRIPTION));
        await(orders.requestUpTo(id, 0));
        patient.produce(orders.topic(), transaction, 3, 1);
    }

    @ParameterizedTest
    @CsvSource({"true, ARRIVES", "false, ARRIVES", "true, TIMES_OUT", "false, TIMES_OUT"})
    void anOvertakenAttemptSucceedsAndLogsNothing(boolean commit, Late late) throws Exception {
        Request slow = holdNextRequest();
        CompletableFuture<Void> answer = end(commit);
        awaitEnded();
        int records = log.records().size();
        assertThat(answer).isNotDone();

        if (late == Late.ARRIVES) {
            slow.sent().complete(null);
        } else {
            slow.sent().completeExceptionally(new RequestTimeoutException());
        }

        await(answer);
        assertThat(log.records()).hasSize(records);
        assertDelivered(commit);
    }

    /** A stock coordinator still has the transaction, and confirms the repetition. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientCanRepeatAnEndThatTheBrokerHadGivenUp(boolean commit) throws Exception {
        giveUp(commit);
        awaitEnded();

        await(end(commit));

        assertDelivered(commit);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoAttemptsCanLogTheEndAtOnce(boolean commit) throws Exception {
        Request slow = holdNextRequest();
        Request ofGuard = holdNextRequest();
        CompletableFuture<Void> answer = end(commit);
        await(slow.made());
        log.hold();
        await(ofGuard.made());
        stopGuard();

        log.awaitRecordOf(() -> ofGuard.sent().complete(null));
        log.awaitRecordOf(() -> slow.sent().complete(null));
        log.release();

        await(answer);
        assertDelivered(commit);
        assertReplaysForgetIt();
    }

    /** The aborts of the broker and of the guard are ahead of the client's request in a log that hangs. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTimedOutTransactionCanBeAbortedButNotCommitted(boolean commit) throws Exception {
        await(end(false));
        id = coordinators.begin(0, LONG_PATIENCE.toMillis());
        log.hold();
        Pause.until(() -> log.held() >= 2);
        stopGuard();
        int ahead = log.held();
        CompletableFuture<Void> answer = end(commit);
        Pause.until(() -> log.held() > ahead);
        log.release();

        if (commit) {
            assertThatThrownBy(() -> await(answer)).hasCauseInstanceOf(InvalidTxnStatusException.class);
        } else {
            await(answer);
        }
        awaitEnded();
        assertReplaysForgetIt();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allOthersFindThatItHasEnded(boolean commit) throws Exception {
        Request slow = holdNextRequest();
        CompletableFuture<Void> answer = end(commit);
        awaitEnded();
        int records = log.records().size();

        assertThatThrownBy(() -> admin().getTransactionMetadata(id)).isInstanceOf(NotFoundException.class);
        assertThat(admin().getSlowTransactionsByCoordinatorId(0, 0, TimeUnit.SECONDS))
                .doesNotContainKey(id.toString());
        assertThatThrownBy(() -> await(sendLate())).hasCauseInstanceOf(TransactionNotFoundException.class);
        assertThatThrownBy(() -> await(patient.coordinators().addSubscriptionToTxnAsync(id, orders.topic(), "late")))
                .hasCauseInstanceOf(TransactionNotFoundException.class);
        assertThatThrownBy(() -> await(end(!commit)))
                .cause()
                .isInstanceOfAny(InvalidTxnStatusException.class, TransactionNotFoundException.class);
        assertThat(log.records()).hasSize(records);

        // Only the guard ended-holder releases an acknowledgement that comes after the end.
        DirectSubscription other = new DirectSubscription(broker, "overtaken-holder-" + commit, 3, 1);
        await(other.requestUpTo(id, 0));
        Pause.until(() -> succeeds(other.requestUpTo(other.begin(), 1)));

        slow.sent().complete(null);
        await(answer);
    }

    @ParameterizedTest
    @EnumSource
    void lookingAtATransactionDoesNotKeepItOpen(Look look) throws Exception {
        coordinators.shortenPatience(0, LONG_PATIENCE);
        DirectSubscription held = new DirectSubscription(broker, "looked-at-" + look, 3, 1);
        await(held.requestUpTo(id, 0));
        giveUp(true);

        Pause.until(() -> {
            succeeds(
                    switch (look) {
                        case ADMIN_QUERY -> admin().getTransactionMetadataAsync(id);
                        case CONFLICTING_ACK -> held.requestUpTo(held.begin(), 1);
                        case LATE_SEND -> sendLate();
                        case REFUSED_ABORT -> end(false);
                    });
            return hasEnded();
        });

        assertDelivered(true);
    }

    @Test
    void theGuardLeavesATransactionToABrokerThatStillRetries() throws Exception {
        coordinators.shortenPatience(0, LONG_PATIENCE);
        for (int second = 0; second < 2 * LONG_PATIENCE.toSeconds(); second++) {
            holdNextRequest().sent().completeExceptionally(new RequestTimeoutException());
        }
        try (LogLines lines = new LogLines()) {
            await(end(true));

            assertThat(lines.all()).noneMatch(line -> line.startsWith("Ending transaction " + id));
        }
    }

    private static TransactionMetadataStoreService service() {
        return broker.broker().getTransactionMetadataStoreService();
    }

    private static Transactions admin() throws Exception {
        return broker.broker().getAdminClient().transactions();
    }

    private static void stopGuard() throws Exception {
        coordinators.shortenPatience(0, Duration.ofHours(1));
    }

    private static boolean succeeds(CompletableFuture<?> request) throws Exception {
        return request.handle((result, failure) -> failure == null).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private CompletableFuture<Void> end(boolean commit) {
        return commit
                ? patient.coordinators().commitAsync(id)
                : patient.coordinators().abortAsync(id);
    }

    /** What a client asks first if it sends to another topic. */
    private CompletableFuture<Void> sendLate() {
        return patient.coordinators().addPublishPartitionToTxnAsync(id, List.of(orders.topic() + "-late"));
    }

    private Request holdNextRequest() {
        Request request = new Request(new CompletableFuture<>(), new CompletableFuture<>());
        NEXT_REQUESTS
                .computeIfAbsent(id.getLeastSigBits(), first -> new ConcurrentLinkedQueue<>())
                .add(request);
        return request;
    }

    private void giveUp(boolean commit) {
        String reason = "Failed to load topic within timeout";
        holdNextRequest().sent().completeExceptionally(new PulsarClientException(reason));
        assertThatThrownBy(() -> await(end(commit))).hasMessageContaining(reason);
    }

    private boolean hasEnded() {
        return !coordinators.unfinished(0).contains(id.getLeastSigBits());
    }

    private void awaitEnded() {
        Pause.until(this::hasEnded);
    }

    private void assertDelivered(boolean commit) throws Exception {
        assertThat(orders.delivered()).isEqualTo(commit ? List.of(1, 2, 3) : List.of(0, 1, 2));
    }

    /** Replays a copy of the log in which no record is deleted, as after a crash. */
    private void assertReplaysForgetIt() throws Exception {
        Coordinators stock = Coordinators.stock(broker.broker());
        for (Coordinators replaying : List.of(stock, coordinators)) {
            long copy = ++lastCopy;
            Coordinators.write(broker.broker(), copy, 1000, log.records().stream());
            replaying.load(copy);
            Pause.until(() -> !replaying.unfinished(copy).contains(id.getLeastSigBits()));
            replaying.unload(copy);
        }
    }

    /**
     * A request of the coordinator to a topic.
     *
     * @param sent lets the request go on its way, or fails it
     */
    private record Request(CompletableFuture<Void> made, CompletableFuture<Void> sent) {}

    /** Sees the records that a loaded coordinator appends, and can hold them back. */
    private static final class TappedLog {
        private final List<byte[]> records = new ArrayList<>();
        private final List<Callable<?>> held = new ArrayList<>();
        private boolean isHeld;

        TappedLog(Object store) throws ReflectiveOperationException {
            Object log = Interception.field(MLTransactionMetadataStore.class, "transactionLog", store);
            Object writer = Interception.field(MLTransactionLogImpl.class, "bufferedWriter", log);
            Interception.wrapField(TxnLogBufferedWriter.class, "managedLedger", writer, this::onCall);
        }

        private synchronized Object onCall(Object ledger, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("asyncAddEntry")) {
                records.add(ByteBufUtil.getBytes((ByteBuf) arguments[0]));
                if (isHeld) {
                    held.add(() -> method.invoke(ledger, arguments));
                    return null;
                }
            }
            return Interception.proceed(ledger, method, arguments);
        }

        synchronized List<byte[]> records() {
            return List.copyOf(records);
        }

        synchronized void hold() {
            isHeld = true;
        }

        synchronized int held() {
            return held.size();
        }

        void awaitRecordOf(Runnable step) {
            int before = held();
            step.run();
            Pause.until(() -> held() > before);
        }

        synchronized void release() throws Exception {
            isHeld = false;
            for (Callable<?> append : held) {
                append.call();
            }
            held.clear();
        }
    }
}
