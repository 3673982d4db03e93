package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.supervisor.status.Gap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ReplayTest {

    private final Replay replay = new Replay(null, new SuspectEntry(10), ApprovedGaps.NONE, ApprovedGaps.NONE);

    @Test
    void startsAtTheBeginningOfTheLog() {
        replay.opened(log(at(1, 3), at(2, 9)));
        assertThat(replay.next()).isEqualTo(at(1, 3));
        assertThat(replay.end()).isEqualTo(at(2, 9));
    }

    @Test
    void resumesAfterAReopen() {
        replay.opened(log(at(1, 3), at(2, 9)));
        replay.continueFrom(at(2, 4));
        replay.opened(log(at(1, 3), at(2, 9)));
        assertThat(replay.next()).isEqualTo(at(2, 4));
    }

    @Test
    void skipsEntriesThatWereTrimmed() {
        replay.opened(log(at(1, 3), at(2, 9)));
        replay.opened(ofBroker(log(at(2, 0), at(2, 9))));
        assertThat(replay.next()).isEqualTo(at(2, 0));
    }

    private static PendingAckLog ofBroker(PendingAckLog log) {
        return new ForwardingLog(log) {
            @Override
            public boolean followsTrims() {
                return true;
            }
        };
    }

    @Test
    void doesNotContinueFromAnotherStartingPoint() {
        replay.opened(startingAfter(at(1, 2)));
        replay.opened(startingAfter(at(1, 2)));
        assertThatThrownBy(() -> replay.opened(startingAfter(at(2, 0)))).isInstanceOf(IllegalStateException.class);
        assertThat(replay.next()).isEqualTo(at(1, 3));
    }

    private static PendingAckLog startingAfter(LogPosition start) {
        return new ForwardingLog(log(start.next(), at(2, 9))) {
            @Override
            public Optional<LogPosition> startingPoint() {
                return Optional.of(start);
            }
        };
    }

    @Test
    void extendsTheEndWhenEntriesWereAppended() {
        replay.opened(log(at(1, 3), at(2, 9)));
        replay.opened(log(at(1, 3), at(3, 0)));
        assertThat(replay.end()).isEqualTo(at(3, 0));
    }

    /** A log whose metadata has lost the last ledger must not look complete. */
    @Test
    void reportsATailThatAnEarlierOpenHad() {
        replay.opened(log(at(1, 3), at(2, 9)));
        PendingAckLog shrunk = log(at(1, 3), at(1, 8));
        replay.opened(shrunk);
        assertThat(replay.end()).isEqualTo(at(2, 9));
        assertThat(replay.missingTail(shrunk)).contains(new Gap("missing tail after 1:8 up to 2:9", Gap.UNKNOWN));
    }

    @Test
    void doesNotReportASkippedTail() {
        replay.opened(log(at(1, 3), at(2, 9)));
        replay.onLossAtOpen(new LedgerLost("", new LogGap(at(2, 0), at(3, 0), LogGap.UNKNOWN), null));
        replay.skip();
        assertThat(replay.missingTail(log(at(1, 3), at(1, 8)))).isEmpty();
    }

    @Test
    void doesNotReportATrimmedTail() {
        replay.opened(log(at(1, 3), at(2, 9)));
        PendingAckLog trimmed = ofBroker(log(at(3, 0), at(1, -1)));
        replay.opened(trimmed);
        assertThat(replay.missingTail(trimmed)).isEmpty();
    }

    private static LogPosition at(long ledger, long entry) {
        return new LogPosition(ledger, entry);
    }

    private static PendingAckLog log(LogPosition first, LogPosition end) {
        return new LogBounds("log", first, end, 10);
    }

    private record LogBounds(String name, LogPosition first, LogPosition end, long size) implements PendingAckLog {
        @Override
        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> confirmOwned() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> trim(LogPosition upTo) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> close() {
            throw new UnsupportedOperationException();
        }
    }
}
