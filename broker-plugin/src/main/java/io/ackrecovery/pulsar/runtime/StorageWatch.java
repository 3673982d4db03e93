package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.BookieWatch;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.StorageReturned;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pulsar.broker.PulsarService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the supervisor when a bookie or the metadata session returns. Bookies are watched only while a recovery
 * that has found its log unavailable has not ended. Thread-safe; takes its monitor before that of {@link BookieWatch}.
 */
final class StorageWatch implements RecoveryObserver {
    private static final Logger LOG = LoggerFactory.getLogger(StorageWatch.class);

    private final PulsarService broker;
    private final Set<String> failing = new HashSet<>();
    private volatile @Nullable ActorRef<Command> supervisor;
    private @Nullable BookieWatch bookies;
    private CompletableFuture<Void> watching = CompletableFuture.completedFuture(null);

    StorageWatch(PulsarService broker) {
        this.broker = broker;
    }

    void start(ActorRef<Command> receiver) {
        supervisor = receiver;
        broker.getLocalMetadataStore().registerSessionListener(event -> {
            if (event.isConnected()) {
                report(Set.of());
            }
        });
    }

    private void report(Set<String> storage) {
        ActorRef<Command> receiver = supervisor;
        if (receiver != null) {
            receiver.tell(new StorageReturned(storage));
        }
    }

    @Override
    public synchronized void attemptFailed(
            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (!(cause instanceof LogUnavailable unavailable && verdict instanceof Verdict.Restart)) {
            return;
        }
        failing.add(id);
        if (bookies == null) {
            watchBookies();
        } else {
            bookies.suspect(unavailable.bookies());
            if (watching.isCompletedExceptionally()) {
                watching = bookies.start();
            }
        }
    }

    private void watchBookies() {
        try {
            bookies = BookieWatch.of(broker.getBookKeeperClient(), bookie -> report(Set.of(bookie)));
            watching = bookies.start();
        } catch (RuntimeException otherStorage) {
            LOG.debug("Cannot watch the bookies", otherStorage);
        }
    }

    @Override
    public synchronized void ended(String id, Outcome outcome, int attempts, Duration took) {
        failing.remove(id);
    }

    /** To be called once per {@code bookie-probe-interval}. */
    synchronized void tick() {
        if (bookies == null) {
            return;
        }
        if (failing.isEmpty()) {
            bookies.close();
            bookies = null;
        } else {
            bookies.tick();
        }
    }

    /** The session listener cannot be removed, so it must not keep the actor system. */
    synchronized void close() {
        supervisor = null;
        failing.clear();
        tick();
    }
}
