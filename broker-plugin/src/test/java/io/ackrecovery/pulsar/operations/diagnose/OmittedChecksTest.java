package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.runtime.Clocks;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.TopicEventsListener.EventStage;
import org.apache.pulsar.broker.service.TopicEventsListener.TopicEvent;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.compaction.Compactor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a broker says about its own checks that a failure or a limit has cut short. */
class OmittedChecksTest {

    private static final String TOPIC = FakeSources.TOPIC;

    private final PulsarService broker = mock(PulsarService.class);
    private final LedgerChecks checks = mock(LedgerChecks.class);
    private final AdminContext node =
            new AdminContext("a:1", null, null, null, null, null, Optional.empty(), Optional.empty());
    private final LoadEvents events = new LoadEvents(new Clocks(InstantSource.system(), () -> 0));
    private final FailedLoads loads = new FailedLoads(events);
    private final Set<String> omitted = new TreeSet<>();

    @BeforeEach
    void nameTheBroker() {
        when(broker.getBrokerId()).thenReturn("a:1");
        when(checks.broker()).thenReturn(broker);
    }

    @Test
    void aPeriodicCheckThatIsIncomplete() {
        assertThat(omittedBy(HangingReport.EMPTY)).isEmpty();
        assertThat(omittedBy(HangingReport.EMPTY.withNotExamined(List.of("the doubts"))))
                .containsExactly("on broker a:1, the doubts");
        assertThat(omittedBy(new HangingReport(null, null, 0, List.of(), List.of(), true)))
                .containsExactly("on broker a:1, the open transactions beyond ackRecoveryHangingMaxTransactions");
    }

    @Test
    void aFailedCheckOfDeduplicationEndsNoFailedLoadAndHidesNoOther() {
        when(checks.obstacleToLoad(any())).thenReturn(completedFuture(Optional.empty()));
        when(checks.obstacleToDeduplication(TOPIC + 0)).thenReturn(failedFuture(new IOException("slow")));
        when(checks.obstacleToDeduplication(TOPIC + 1))
                .thenReturn(completedFuture(Optional.of(new CopyFacts(7, new TreeMap<>()))));
        IntStream.range(0, 2).forEach(this::failLoad);

        assertThat(loads.lasting(checks, omitted::add).join()).hasSize(1);
        assertThat(omitted).singleElement().asString().contains("why the load of " + TOPIC + 0 + " has failed", "slow");
        assertThat(events.latest(2)).hasSize(2);

        omitted.clear();
        assertThat(loads.last(TOPIC + 0, checks, true, omitted::add).join()).hasSize(1);
        assertThat(omitted).containsExactly("the ledgers of deduplication, which could not be read");
    }

    @Test
    void failedLoadsBeyondTheLimitUnlessOneIsAFinding() {
        when(checks.obstacleToLoad(any())).thenReturn(completedFuture(Optional.empty()));
        when(checks.obstacleToDeduplication(any())).thenReturn(completedFuture(Optional.empty()));
        IntStream.range(0, 8).forEach(this::failLoad);
        assertThat(loads.lasting(checks, omitted::add).join()).isEmpty();
        assertThat(omitted).isEmpty();

        failLoad(8);
        assertThat(loads.lasting(checks, omitted::add).join()).isEmpty();
        assertThat(omitted).containsExactly("1 of 9 failed loads on broker a:1, such as that of " + TOPIC + 0);

        omitted.clear();
        when(checks.obstacleToLoad(TOPIC + 8))
                .thenReturn(completedFuture(
                        Optional.of(new CopyFacts(7, new TreeMap<>(Map.of("bk", Reply.DISCONNECTED))))));
        assertThat(loads.lasting(checks, omitted::add).join()).hasSize(1);
        assertThat(omitted).isEmpty();
    }

    @Test
    void compactedLedgersBeyondTheLimitOfPartitions() {
        List<String> names = IntStream.range(0, 17)
                .mapToObj(index -> TOPIC + "-partition-" + index)
                .toList();
        Map<String, CompletableFuture<Optional<Topic>>> topics = new ConcurrentHashMap<>();
        names.forEach(name -> topics.put(name, completedFuture(Optional.of(mock(PersistentTopic.class)))));
        BrokerService service = mock(BrokerService.class);
        when(broker.getBrokerService()).thenReturn(service);
        when(service.getTopics()).thenReturn(topics);
        when(service.getTopicReference(any()))
                .thenAnswer(call -> topics.get(call.<String>getArgument(0)).join());
        LocalFacts local =
                new LocalFacts(broker, node, mock(UnfinishedRecoveries.class), null, loads, () -> 0, Runnable::run);
        assertThat(local.topic(TOPIC, names, null).join()).noneMatch(TopicFacts::untriedCompacted);

        ManagedCursor cursor = mock(ManagedCursor.class);
        when(cursor.getProperties()).thenReturn(Map.of(Compactor.COMPACTED_TOPIC_LEDGER_PROPERTY, 7L));
        PersistentSubscription compactor = mock(PersistentSubscription.class);
        when(compactor.getCursor()).thenReturn(cursor);
        PersistentTopic last =
                (PersistentTopic) topics.get(names.get(16)).join().orElseThrow();
        when(last.getSubscription(Compactor.COMPACTION_SUBSCRIPTION)).thenReturn(compactor);
        assertThat(local.topic(TOPIC, names, null).join())
                .allMatch(each -> each.omitted().stream().noneMatch(clause -> clause.contains("compacted")))
                .filteredOn(TopicFacts::untriedCompacted)
                .extracting(TopicFacts::topic)
                .containsExactly(names.get(16));
    }

    private List<String> omittedBy(HangingReport report) {
        return new LocalSummary(broker, node, null, () -> report, ready -> false, null, Runnable::run).omitted();
    }

    private void failLoad(int index) {
        events.handleEvent(TOPIC + index, TopicEvent.LOAD, EventStage.FAILURE, new IOException("slow"));
    }
}
