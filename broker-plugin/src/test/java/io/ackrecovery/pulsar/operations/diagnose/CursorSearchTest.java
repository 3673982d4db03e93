package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.StuckCursor;
import io.ackrecovery.pulsar.operations.diagnose.TopicCursor.Look;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cursors a broker looks at for the Pulsar cluster, and what it says about the others. */
class CursorSearchTest {

    private static final String WITH_GAP = "damaged";
    private static final String OTHER = "other";
    private static final Look LOST = new Look(entry(true), null, false);
    private static final Look SLOW = new Look(entry(false), "slow", true);

    private final Set<String> omitted = new TreeSet<>();

    @Test
    void aReadThatFailsWithoutAnExplanationIsNoAllClear() {
        assertThat(read(List.of(cursor(OTHER, true, SLOW))).stuck()).isEmpty();
        assertThat(omitted).containsExactly("whether s can read on in other; diagnose that topic: slow");
    }

    @Test
    void aTopicWithAGapNeedsAFullLook() {
        read(List.of(cursor(WITH_GAP, false, Look.UNTRIED), cursor(WITH_GAP, false, SLOW)));

        assertThat(omitted).singleElement().asString().contains("can read on in damaged, and 1 more", "limit of reads");
    }

    @Test
    void aSlowReadThatNothingCallsForIsOnlyCounted() {
        assertThat(read(List.of(cursor(OTHER, false, SLOW)))).isEqualTo(new CursorSearch.Result(List.of(), 1));
        assertThat(omitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cursorsBeyondASampleAreOnlyCounted(boolean isAwaited) {
        List<TopicCursor> cursors = new ArrayList<>();
        IntStream.range(0, 32).forEach(index -> cursors.add(cursor(OTHER, isAwaited, Look.CLEAR)));
        assertThat(read(cursors)).isEqualTo(CursorSearch.Result.NONE);

        cursors.add(cursor(OTHER, isAwaited, LOST));
        assertThat(read(cursors)).isEqualTo(new CursorSearch.Result(List.of(), 1));

        cursors.add(cursor(OTHER, !isAwaited, LOST));
        cursors.add(cursor(WITH_GAP, isAwaited, LOST));
        assertThat(read(cursors).stuck()).extracting(StuckCursor::topic).containsExactly(WITH_GAP, OTHER);
        assertThat(omitted).isEmpty();
    }

    @Test
    void manyCursorsOfOneTopicHideNoOtherTopic() {
        List<TopicCursor> cursors = new ArrayList<>(List.of(cursor(OTHER, true, LOST)));
        IntStream.range(0, 120).forEach(index -> cursors.add(cursor(WITH_GAP, false, LOST)));

        assertThat(read(cursors).stuck())
                .hasSize(101)
                .extracting(StuckCursor::topic)
                .contains(OTHER);
    }

    private CursorSearch.Result read(List<TopicCursor> cursors) {
        return new CursorSearch(mock(LedgerChecks.class), () -> 0, Runnable::run, omitted)
                .read(cursors, Map.of(WITH_GAP, TopicGaps.NONE), cursor -> true)
                .join();
    }

    private static TopicFacts.Unreadable entry(boolean isLost) {
        return new TopicFacts.Unreadable(
                7, 0, isLost, "slow", List.of(), 0, Role.SUBSCRIPTION, false, null, null, null, false, null);
    }

    private static TopicCursor cursor(String name, boolean isAwaited, Look look) {
        ManagedLedger log = mock(ManagedLedger.class);
        when(log.getName()).thenReturn(name);
        PersistentTopic topic = mock(PersistentTopic.class);
        when(topic.getName()).thenReturn(name);
        TopicCursor cursor = mock(TopicCursor.class);
        when(cursor.log()).thenReturn(log);
        when(cursor.topic()).thenReturn(topic);
        when(cursor.name()).thenReturn("s");
        when(cursor.isAwaited()).thenReturn(isAwaited);
        when(cursor.standsStill()).thenReturn(true);
        when(cursor.start()).thenReturn(PositionFactory.create(7, 0));
        when(cursor.look(any(), any())).thenReturn(completedFuture(look));
        when(cursor.stuck(look))
                .thenReturn(Optional.ofNullable(look.unreadable()).map(entry -> new StuckCursor(name, "s", entry)));
        return cursor;
    }
}
