package io.ackrecovery.pulsar.pendingack;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.lastledger.EndRuling.Verdict;
import io.ackrecovery.log.internal.lastledger.LastLedgerRecovery;
import io.ackrecovery.pulsar.logs.EarlyOpen;
import io.ackrecovery.pulsar.logs.FoundLogs.Found;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.logs.SubscriptionName;
import io.ackrecovery.pulsar.logs.TopicLog;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.broker.service.BrokerService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link EarlyOpen} of one pending-ack log. It opens only a log that needs no decision: one that exists, has no
 * namesake, and whose last ledger is sound. Calls nothing of Pulsar while it holds its monitor.
 */
final class EarlyLog implements EarlyOpen {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyLog.class);

    private final SubscriptionName name;
    private final TopicLog log;
    private final BrokerSupervision recovery;
    private final EarlyPermits permits;
    private final OwnerCalls calls;
    private final CompletableFuture<LogParts> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Null until the lookups have found the log, and no namesake. */
    private volatile @Nullable TopicLog existing;

    private volatile @Nullable LiveSubscription subscription;
    private volatile boolean isChecked;

    /** This and the rest change under the monitor: a log that is opened either gets an heir or is closed. */
    private volatile @Nullable SubscriptionLoadRequest heir;

    private volatile boolean isGivenUp;
    private boolean isOpening;
    private boolean isClosing;

    EarlyLog(SubscriptionName name, TopicLog log, BrokerSupervision recovery, EarlyPermits permits) {
        this.name = name;
        this.log = log;
        this.recovery = recovery;
        this.permits = permits;
        calls = recovery.newCalls(log.name());
    }

    String log() {
        return log.name();
    }

    String topic() {
        return name.topic();
    }

    /** A later object of this name gets the log only while it is being opened. Returns what it need not look up again. */
    Optional<Found> keepFor(LiveSubscription constructed) {
        subscription = constructed;
        return Optional.ofNullable(existing).filter(any -> !isGivenUp).map(found -> new Found(found, true));
    }

    @Override
    public CompletionStage<Void> start() {
        boolean hasPermit = !isGivenUp && permits.take(this, recovery);
        // After the permit, because another thread can give up at any time.
        Future<?> unused = opened.whenComplete((parts, failure) -> {
            permits.release(this);
            if (failure != null) {
                LOG.debug("Log is not opened early: log={} cause={}", log(), Causes.text(failure));
                ended.complete(null);
            }
        });
        Stages.forward(hasPermit ? calls.call(this::open) : declined("no permit"), opened);
        return whenEnded();
    }

    CompletableFuture<Void> whenEnded() {
        return ended.copy();
    }

    private CompletableFuture<LogParts> open() {
        return log.find().thenCompose(found -> found.map(this::openIfOwn).orElseGet(() -> declined("it is gone")));
    }

    private CompletableFuture<LogParts> openIfOwn(TopicLog found) {
        CompletableFuture<Optional<Long>> listed = found.listAhead().lastLedger();
        return new LogClaims(log.broker().getPulsar(), recovery).find(name).thenCompose(claim -> {
            if (!(claim instanceof LogClaims.NoNamesake) || hasOtherUser()) {
                return declined("it has a namesake");
            }
            existing = found;
            return listed.thenCompose(
                    last -> last.map(ledger -> openIfStored(found, ledger)).orElseGet(() -> declined("no ledger")));
        });
    }

    /** A non-durable namesake has no cursor in the metadata store. */
    private boolean hasOtherUser() {
        return recovery.users().user(log()).filter(user -> !user.equals(name)).isPresent();
    }

    private CompletableFuture<LogParts> openIfStored(TopicLog found, long last) {
        // The managed ledger keeps its interceptor, which must not keep this object.
        BrokerService broker = log.broker();
        String topic = topic();
        return found.logs(
                        recovery.batches(),
                        log::configOfTopic,
                        config -> LogClaims.claimIf(() -> confirmServed(broker, topic), name, config),
                        (logs, client) -> openIfSound(logs, client, found, last))
                .thenCompose(parts -> parts.orElseGet(() -> declined("it is not in BookKeeper")));
    }

    /**
     * No unload waits for an early open, so it must not write once the topic has left. Being given up is no reason: a later
     * load or a deletion may share the open, and would fail with it.
     */
    private static CompletableFuture<Void> confirmServed(BrokerService broker, String topic) {
        return broker.checkTopicNsOwnership(topic)
                .thenCompose(owned -> broker.getTopics().containsKey(topic)
                        ? completedFuture(null)
                        : declined("its topic has closed"));
    }

    /** If the last ledger is missing, counting it as lost ends the check at once. The load finds out what it means. */
    private CompletableFuture<LogParts> openIfSound(
            ManagedLedgerLogs logs, BookKeeper client, TopicLog found, long last) {
        return logs.openParts(log(), Set.of(), Set.of(last), Optional.of(last), ledger -> check(client, ledger), () -> {
            // An earlier owner can still delete the subscription, and nothing would delete the log a second time.
            found.known().orElseThrow().setCreateIfMissing(false);
            return isChecked && isWanted() && beginOpening();
        });
    }

    /** The owner comes last, so that nothing is awaited between its confirmation and the open. */
    private CompletableFuture<Void> check(BookKeeper client, LedgerMetadata last) {
        return new LastLedgerRecovery(client, log())
                .examine(last)
                .thenCompose(ruling -> ruling.verdict() == Verdict.TRUSTED
                        ? log.broker().checkTopicNsOwnership(name.topic())
                        : declined("a bookie may have come back empty"))
                .thenRun(() -> isChecked = true);
    }

    private boolean isWanted() {
        SubscriptionLoadRequest load = heir;
        LiveSubscription live = subscription;
        return load != null
                ? load.awaitsLog()
                : live == null || live.closedReason().isEmpty();
    }

    private synchronized boolean beginOpening() {
        isOpening = heir != null || !isGivenUp;
        return isOpening;
    }

    /** Also while the subscription is being deleted: Pulsar deletes the open log, and a close would race with that. */
    @Override
    public boolean isAwaited() {
        LiveSubscription live = subscription;
        return live == null || live.closedReason().isEmpty() || live.isCurrent();
    }

    @Override
    public void giveUp() {
        boolean onlyReads;
        synchronized (this) {
            if (isGivenUp || heir != null) {
                return;
            }
            isGivenUp = true;
            onlyReads = !isOpening;
        }
        if (onlyReads) {
            opened.completeExceptionally(new IllegalStateException("it was given up"));
        }
        permits.release(this);
        Future<?> unused = opened.thenAccept(this::closeUnlessHandedOn);
    }

    private void closeUnlessHandedOn(LogParts parts) {
        synchronized (this) {
            if (heir != null) {
                return;
            }
            isClosing = true;
        }
        Future<?> unused = calls.run(parts::discard).whenComplete((none, logged) -> ended.complete(null));
    }

    @Override
    public CompletionStage<OpenLog> handTo(LoadRequest load) {
        if (load instanceof SubscriptionLoadRequest own && makeHeir(own)) {
            permits.release(this);
            ended.complete(null);
            return opened.thenApply(own::asOpenLog);
        }
        giveUp();
        return ended.thenCompose(closed -> declined("it was opened for another load"));
    }

    /**
     * A load whose own lookups were faster does not wait for these. A later subscription would share an open in flight
     * anyway, but does not take a log that has been open since before its time.
     */
    private synchronized boolean makeHeir(SubscriptionLoadRequest load) {
        boolean isEntitled = load.subscription().equals(subscription)
                || (isOpening
                        && !opened.isDone()
                        && name.equals(SubscriptionName.of(load.subscription().subscription())));
        if (!isEntitled || heir != null || isClosing || existing == null || (isGivenUp && !isOpening)) {
            return false;
        }
        heir = load;
        return true;
    }

    private static <T> CompletableFuture<T> declined(String reason) {
        return failedFuture(new IllegalStateException(reason));
    }
}
