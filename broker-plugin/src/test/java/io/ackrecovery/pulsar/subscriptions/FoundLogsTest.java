package io.ackrecovery.pulsar.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.Test;

class FoundLogsTest {

    private final FoundLogs<Object> found = new FoundLogs<>();
    private final Object subscription = new Object();
    private final FoundLogs.Found log = new FoundLogs.Found(
            new TopicLog(
                    null,
                    TopicName.get("topic"),
                    TopicName.get("topic-sub__transaction_pending_ack"),
                    "log",
                    Optional.empty()),
            true);

    @Test
    void aFoundLogIsReturnedOnce() {
        assertThat(found.keep(subscription, Optional.of(log), () -> false)).isTrue();

        assertThat(found.take(new Object())).isEmpty();
        assertThat(found.take(subscription)).contains(log);
        assertThat(found.take(subscription)).isEmpty();
    }

    @Test
    void aLogThatNoLongerExistsIsRemoved() {
        found.keep(subscription, Optional.of(log), () -> false);

        assertThat(found.keep(subscription, Optional.empty(), () -> false)).isFalse();
        assertThat(found.take(subscription)).isEmpty();
    }

    @Test
    void aLogIsNotKeptForTheRetryOfAHandleThatIsLoading() {
        assertThat(found.keep(subscription, Optional.of(log), () -> true)).isTrue();

        assertThat(found.take(subscription)).isEmpty();
    }

    @Test
    void aHandleThatBeginsToLoadDuringTheCheckGetsTheLog() {
        found.keep(subscription, Optional.of(log), () -> {
            assertThat(found.take(subscription)).contains(log);
            return true;
        });

        assertThat(found.take(subscription)).isEmpty();
    }

    @Test
    void logsThatWereNotTakenCanBeRemoved() {
        found.keep(subscription, Optional.of(log), () -> false);

        found.removeIf(other -> other != subscription);
        assertThat(found.take(subscription)).contains(log);

        found.keep(subscription, Optional.of(log), () -> false);
        found.removeIf(same -> same == subscription);
        assertThat(found.take(subscription)).isEmpty();
    }
}
