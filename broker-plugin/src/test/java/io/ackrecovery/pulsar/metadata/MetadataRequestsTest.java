package io.ackrecovery.pulsar.metadata;

import static io.ackrecovery.pulsar.metadata.MetadataRequests.REMEMBERED;
import static io.ackrecovery.pulsar.metadata.MetadataRequests.SLOW;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Kind;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Stalled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.junit.jupiter.api.Test;

class MetadataRequestsTest {

    private static final Request READ = new Request(Kind.READ, "/ack-recovery/used-ledgers/1");
    private static final Request WRITE = new Request(Kind.WRITE, READ.path());

    private Duration now = Duration.ZERO;
    private final MetadataRequests requests = new MetadataRequests(new Ticker() {
        @Override
        public long read() {
            return now.toNanos();
        }
    });

    @Test
    void aSlowRequestIsListedOnceUntilItIsAnswered() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> watched = requests.watch(READ, answer);
        assertThat(requests.stalled()).isEmpty();
        now = SLOW;
        assertThat(requests.watch(READ, answer)).isNotDone();
        now = SLOW.multipliedBy(2);

        assertThat(requests.stalled()).containsExactly(new Stalled(READ, now.toMillis(), null, false));
        answer.complete("stored");
        assertThat(watched).isCompletedWithValue("stored");
        assertThat(requests.stalled()).isEmpty();
    }

    @Test
    void aWriteThatKeepsFailingIsListedUntilItSucceeds() {
        fail(WRITE, new MetadataStoreException("down"));
        assertThat(requests.stalled()).isEmpty();
        now = Duration.ofSeconds(1);
        assertThat(requests.watch(READ, completedFuture(1))).isCompleted();
        fail(WRITE, new MetadataStoreException("down"));

        assertThat(requests.stalled())
                .containsExactly(new Stalled(WRITE, 1_000, "MetadataStoreException: down", false));
        assertThat(requests.watch(WRITE, completedFuture(1))).isCompleted();
        assertThat(requests.stalled()).isEmpty();
    }

    @Test
    void aRefusalIsListedAtOnceAndForgottenIfItIsNotRepeated() {
        fail(WRITE, new MetadataStoreException(new NoAuthException()));

        assertThat(requests.stalled()).singleElement().matches(Stalled::isRefused);
        now = REMEMBERED;
        assertThat(requests.stalled()).isEmpty();
    }

    @Test
    void aConflictOrAMissingNodeIsAnAnswer() {
        for (int i = 0; i < 2; i++) {
            fail(WRITE, new MetadataStoreException.BadVersionException("exists"));
            fail(READ, new MetadataStoreException.NotFoundException());
        }

        assertThat(requests.stalled()).isEmpty();
    }

    private void fail(Request request, Exception cause) {
        assertThat(requests.watch(request, failedFuture(cause)).handle((none, failure) -> failure))
                .isCompletedWithValue(cause);
    }
}
