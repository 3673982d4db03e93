package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.pulsar.transactions.LowWaterMarks;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.record.TxnId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.collections4.map.LinkedMap;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;
import org.apache.pulsar.common.policies.data.TransactionInBufferStats;
import org.apache.pulsar.metadata.api.GetResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.AdditionalAnswers;

/** A topic has the transactions 1, 2 and 9 open, and the low-water mark is 5. */
class LeftoversTest {

    private static final long MARK = 5;

    private final LinkedMap<TxnID, Position> open = new LinkedMap<>();
    private final List<String> ends = new ArrayList<>();
    private final List<Runnable> retries = new ArrayList<>();
    private final Map<String, CompletableFuture<Optional<GetResult>>> stored = new HashMap<>();
    private final Map<Long, Long> marks = new HashMap<>(Map.of(0L, MARK));
    private final Set<TxnID> inDoubt = new HashSet<>();
    private final SupervisedTransactionBuffer buffer = buffer();
    private final Leftovers leftovers = new Leftovers(topic(), buffer);

    LeftoversTest() throws IllegalAccessException {
        List.of(1, 2, 9).forEach(number -> open.put(id(number), PositionFactory.create(0, number)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ABORT     | [abort 1, abort 2]
            malformed | [abort 1, abort 2]
            COMMIT    | [commit 1, abort 2]
            """)
    void aLeftoverFollowsTheStoredDecision(String decision, String expected) {
        store(1, decision(decision));

        abort(id(1)).join();

        assertThat(ends).hasToString(expected);
    }

    @Test
    void noTransactionAboveTheMarkIsEnded() {
        store(1, decision("COMMIT"));
        store(2, decision("COMMIT"));

        abort(id(1)).join();

        assertThat(ends).containsExactly("commit 1", "commit 2");
    }

    @Test
    void theAbortOfAClientDoesNotWaitForTheMetadataStore() {
        store(9, new CompletableFuture<>());

        assertThat(abort(id(9))).isCompleted();
        assertThat(ends).containsExactly("abort 9");
    }

    /** A client can send any number. */
    @Test
    void theAbortOfACleanUpStartsNoOtherOne() {
        TxnID lowest = new TxnID(0, LowWaterMarks.KEEP_OTHERS);
        open.put(lowest, PositionFactory.create(0, 10));
        CompletableFuture<Void> marker = new CompletableFuture<>();

        CompletableFuture<Void> aborted = leftovers.abort(lowest, LowWaterMarks.KEEP_OTHERS, () -> marker);

        assertThat(ends).isEmpty();
        marker.complete(null);
        assertThat(aborted).isCompleted();
    }

    @Test
    void aTransactionThatEndsDuringTheReadIsNotAborted() {
        CompletableFuture<Optional<GetResult>> read = new CompletableFuture<>();
        store(1, read);
        CompletableFuture<Void> aborted = abort(id(1));

        open.remove(id(1));
        read.complete(Optional.empty());

        aborted.join();
        assertThat(ends).containsExactly("abort 2");
    }

    @Test
    void aDecisionThatCannotBeReadIsAwaited() {
        store(1, failedFuture(new IOException("down")));
        assertThat(abort(id(1))).isNotDone();
        assertThat(ends).isEmpty();

        store(1, decision("COMMIT"));
        retries.remove(0).run();

        assertThat(ends).startsWith("commit 1");
    }

    @Test
    void aKeptIdStaysOpenUntilItIsEndedOtherwise() {
        stored.put(KeptIds.pathOf(0), decision("1 3:0 0-1"));

        CompletableFuture<Void> cleanUp = abort(id(1));
        assertThat(cleanUp).isNotDone();
        assertThat(ends).isEmpty();

        end("commit", id(1));
        assertThat(cleanUp).isCompleted();
        assertThat(ends).containsExactly("commit 1", "abort 2");
    }

    @Test
    void aTransactionInDoubtStaysOpenUntilItIsEndedOtherwise() {
        inDoubt.add(id(2));

        CompletableFuture<Void> cleanUp = abort(id(1));
        assertThat(cleanUp).isNotDone();
        assertThat(ends).containsExactly("abort 1");

        end("commit", id(2));
        assertThat(cleanUp).isCompleted();
    }

    @Test
    void aLeftoverThatAMarkPassesDuringTheReadGetsItsOwnRead() {
        CompletableFuture<Optional<GetResult>> read = new CompletableFuture<>();
        stored.put(KeptIds.pathOf(0), read);
        CompletableFuture<Void> cleanUp = abort(id(1));

        stored.put(KeptIds.pathOf(0), decision("1 3:0 9-9"));
        marks.put(0L, 9L);
        read.complete(Optional.empty());

        assertThat(cleanUp).isNotDone();
        assertThat(ends).containsExactly("abort 1", "abort 2");
    }

    @Test
    void aNodeThatCannotBeReadHoldsUpNoEarlierLeftover() {
        store(2, failedFuture(new IOException("refused")));

        CompletableFuture<Void> cleanUp = abort(id(1));
        retries.remove(0).run();

        assertThat(cleanUp).isNotDone();
        assertThat(ends).containsExactly("abort 1");
    }

    @Test
    void aFailedMarkerEndsTheCleanUp() {
        doReturn(failedFuture(new IOException("down"))).when(buffer).decide(id(1), false);

        assertThat(abort(id(1))).isCompletedExceptionally();
    }

    @Test
    void theCleanUpEndsWithItsBuffer() {
        doReturn(completedFuture(null)).when(buffer).decide(any(), anyBoolean());
        doReturn(false).when(buffer).checkIfReady();

        assertThat(abort(id(1))).isCompleted();
    }

    private CompletableFuture<Void> abort(TxnID transaction) {
        return leftovers.abort(transaction, MARK, () -> end("abort", transaction));
    }

    private CompletableFuture<Void> end(String how, TxnID transaction) {
        open.remove(transaction);
        ends.add(how + " " + transaction.getLeastSigBits());
        leftovers.onEnded(transaction);
        return completedFuture(null);
    }

    private void store(int number, CompletableFuture<Optional<GetResult>> answer) {
        stored.put(Decision.pathOf(new TxnId(0, number)), answer);
    }

    private static CompletableFuture<Optional<GetResult>> decision(String text) {
        return completedFuture(Optional.of(new GetResult(text.getBytes(StandardCharsets.UTF_8), null)));
    }

    private static TxnID id(int number) {
        return new TxnID(0, number);
    }

    private PersistentTopic topic() {
        PersistentTopic topic = mock(PersistentTopic.class, RETURNS_DEEP_STUBS);
        PulsarService broker = topic.getBrokerService().getPulsar();
        doReturn(new ServiceConfiguration()).when(broker).getConfiguration();
        when(broker.getLocalMetadataStore().sync(any())).thenReturn(completedFuture(null));
        when(broker.getLocalMetadataStore().get(any()))
                .thenAnswer(
                        call -> stored.getOrDefault(call.<String>getArgument(0), completedFuture(Optional.empty())));
        when(broker.getLocalMetadataStore().getChildrenFromStore(Decision.ROOT))
                .thenAnswer(call -> completedFuture(stored.keySet().stream()
                        .filter(path -> path.startsWith(Decision.ROOT))
                        .map(path -> path.substring(Decision.ROOT.length() + 1))
                        .toList()));
        Executor threads = broker.getExecutor();
        doAnswer(AdditionalAnswers.answerVoid(Runnable::run)).when(threads).execute(any());
        when(broker.getExecutor().schedule(any(Runnable.class), anyLong(), any()))
                .thenAnswer(call -> {
                    retries.add(call.getArgument(0));
                    return null;
                });
        return topic;
    }

    private SupervisedTransactionBuffer buffer() throws IllegalAccessException {
        SupervisedTransactionBuffer buffer = mock(SupervisedTransactionBuffer.class);
        FieldUtils.writeField(buffer, "ongoingTxns", open, true);
        TransactionBufferStats stats = new TransactionBufferStats();
        stats.lowWaterMarks = marks;
        when(buffer.getStats(true)).thenReturn(stats);
        when(buffer.getTransactionInBufferStats(any())).thenAnswer(call -> {
            TransactionInBufferStats found = new TransactionInBufferStats();
            found.startPosition = Objects.toString(open.get(call.<TxnID>getArgument(0)), null);
            return found;
        });
        when(buffer.checkIfReady()).thenReturn(true);
        when(buffer.inDoubt()).thenReturn(inDoubt);
        when(buffer.decide(any(), anyBoolean()))
                .thenAnswer(call -> end(call.<Boolean>getArgument(1) ? "commit" : "abort", call.getArgument(0)));
        return buffer;
    }
}
