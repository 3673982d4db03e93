package io.ackrecovery.pulsar.pendingack;

import com.google.common.collect.MapMaker;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.pulsar.broker.service.BrokerServiceException.SubscriptionConflictUnloadException;
import org.apache.pulsar.broker.service.BrokerServiceException.TopicFencedException;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a subscription whose deletion has ended its recovery, and has then failed. Pulsar closes the handle, fences the
 * subscription, and deletes its log and its cursor. After a failure it only lifts the fence, so the closed handle would never
 * load its log.
 *
 * <p>There is no event for that failure, so this class looks at the subscription until it is gone or replaced.
 */
final class FailedDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(FailedDeletion.class);
    private static final long INTERVAL_MILLIS = 250;

    /** Ten minutes. A deletion makes a few requests, each of which times out after at most a minute by default. */
    private static final int LOOKS_AT_REPLACEMENT = 2_400;

    /** One minute. */
    private static final int ATTEMPTS_AT_BUSY_TOPIC = 240;

    /** A handle forgets that it was closed if its load fails afterwards. */
    private static final Set<PersistentSubscription> CLOSED =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private final LiveSubscription live;

    private FailedDeletion(LiveSubscription live) {
        this.live = live;
    }

    /** Call this when a load ends early. Takes no lock of Pulsar. */
    static void watchIfClosed(LiveSubscription live) {
        PendingAckHandleImpl handle = live.handle();
        if (handle != null && handle.checkIfClose() && live.isCurrent() && CLOSED.add(live.subscription())) {
            FailedDeletion deletion = new FailedDeletion(live);
            deletion.whenUnfenced(deletion::awaitClose);
        }
    }

    /** Whether the subscription was closed during a load or as a replacement, and its topic no longer lists it. */
    static boolean isRemoved(LiveSubscription live) {
        PersistentSubscription subscription = live.subscription();
        return CLOSED.contains(subscription) && live.topic().getSubscription(subscription.getName()) != subscription;
    }

    /** Runs the step at the next look that finds no fence, unless the subscription is gone by then. */
    private void whenUnfenced(Runnable step) {
        later(() -> look(step));
    }

    private void later(Runnable look) {
        try {
            live.broker().getExecutor().schedule(look, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug(
                    "The broker is closing, and with it topic {}", live.topic().getName());
        }
    }

    private void look(Runnable step) {
        boolean isFenced = StockInternals.isFenced(live.subscription())
                || live.topic().isClosingOrDeleting()
                || isDeletingCursor();
        if (!live.isCurrent()) {
            return;
        }
        if (isFenced) {
            whenUnfenced(step);
        } else {
            step.run();
        }
    }

    /** Pulsar sets no fence for a second forced deletion, which shows only when it reaches the cursor. */
    private boolean isDeletingCursor() {
        return live.subscription().getCursor() instanceof ManagedCursorImpl cursor
                && cursor.getState().equals("Deleting");
    }

    /** A deletion without force sets its fence only after the handle has closed. A second close ends with that one. */
    private void awaitClose() {
        Stages.call(() -> live.handle().closeAsync()).whenComplete((closed, failure) -> whenUnfenced(this::replace));
    }

    private void replace() {
        LOG.info(
                "Reloading a subscription whose deletion has failed: topic={} subscription={}",
                live.topic().getName(),
                live.subscription().getName());
        unload(ATTEMPTS_AT_BUSY_TOPIC);
    }

    private void unload(int attemptsLeft) {
        if (!live.isCurrent()) {
            return;
        }
        if (isDeletingCursor()) {
            later(() -> unload(attemptsLeft));
            return;
        }
        if (live.subscription().getCursor().isClosed()) {
            // The deletion has failed at the cursor, which a new subscription would take over.
            live.reloadTopic();
            return;
        }
        String name = live.subscription().getName();
        Stages.call(() -> live.topic().unloadSubscription(name)).whenComplete((replaced, failure) -> {
            if (failure == null) {
                Optional.ofNullable(live.topic().getSubscription(name))
                        .ifPresent(replacement -> closeIfRemoved(replacement, LOOKS_AT_REPLACEMENT));
            } else if (isTopicBusy(Causes.unwrap(failure)) && attemptsLeft > 1) {
                later(() -> unload(attemptsLeft - 1));
            } else if (live.isCurrent()) {
                // Pulsar has left the subscription fenced.
                live.reloadTopic();
            }
        });
    }

    /** Pulsar only tries the topic's lock, which each new client and each other replacement takes for a moment. */
    private static boolean isTopicBusy(Throwable failure) {
        return failure instanceof SubscriptionConflictUnloadException || failure instanceof TopicFencedException;
    }

    /**
     * A second forced deletion may still be running. It removes the subscription by its name, but closes only the object
     * that was replaced. The consumers of the replacement would stay connected and get nothing, and its log would stay.
     */
    private void closeIfRemoved(PersistentSubscription replacement, int looksLeft) {
        if (live.topic().isClosingOrDeleting()) {
            return;
        }
        if (live.topic().getSubscription(replacement.getName()) != replacement) {
            CLOSED.add(replacement);
            // Pulsar logs a failure.
            Future<?> unused = replacement.close(true, Optional.empty());
        } else if (looksLeft > 0) {
            later(() -> closeIfRemoved(replacement, looksLeft - 1));
        }
    }
}
