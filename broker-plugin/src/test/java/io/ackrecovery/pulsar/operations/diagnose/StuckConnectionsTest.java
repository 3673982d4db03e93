package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;

class StuckConnectionsTest {

    private static final BookieId STUCK = BookieId.parse("stuck");
    private static final BookieId UNREACHABLE = BookieId.parse("unreachable");
    private static final BookieId SLOW = BookieId.parse("slow");

    private final Set<BookieId> connecting = ConcurrentHashMap.newKeySet();
    private final StuckConnections connections =
            new StuckConnections(() -> Set.copyOf(connecting), this::accepts, Runnable::run);

    @Test
    void aClientThatIsNotConnectingNeedsNoWait() {
        assertThat(connections.find()).isCompletedWithValue(List.of());
    }

    @Test
    void onlyAConnectionThatStaysOpeningToAnAcceptingBookieIsStuck() {
        connecting.addAll(Set.of(STUCK, UNREACHABLE, SLOW));

        assertThat(connections.find().join()).containsExactly("stuck");
    }

    @Test
    void otherStorageHasNoConnections() {
        StuckConnections ofOtherStorage = StuckConnections.of(
                () -> {
                    throw new UnsupportedOperationException("BookKeeper client is not available");
                },
                Runnable::run);

        assertThat(ofOtherStorage.find()).isCompletedWithValue(List.of());
    }

    @Test
    void aSearchThatDoesNotEndIsNoAllClear() {
        StuckConnections endless = new StuckConnections(() -> Set.of(STUCK), this::accepts, task -> {});

        assertThatThrownBy(endless.find()::join).hasMessageContaining("no answer within");
    }

    private boolean accepts(BookieId bookie) {
        connecting.remove(SLOW);
        return !bookie.equals(UNREACHABLE);
    }
}
