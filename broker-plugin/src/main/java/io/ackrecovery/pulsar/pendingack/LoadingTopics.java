package io.ackrecovery.pulsar.pendingack;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.pulsar.logs.FoundLogs.Found;
import io.ackrecovery.pulsar.logs.SubscriptionName;
import io.ackrecovery.pulsar.logs.TopicLog;
import io.ackrecovery.pulsar.runtime.BrokerSettings;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Future;
import org.apache.commons.lang3.StringUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.TopicEventsListener;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.util.Codec;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.jspecify.annotations.Nullable;

/**
 * Starts an {@link EarlyLog} for each log that the subscriptions of a loading topic will open. Pulsar announces a load
 * after it has confirmed the owner, right before it opens the topic's own managed ledger. Thread-safe.
 *
 * <p>Finding the logs costs no request. The load asks the same questions, and the metadata store caches the answers.
 */
final class LoadingTopics implements TopicEventsListener {

    private static final String PROVIDER = "io.ackrecovery.pulsar.ActorPendingAckStoreProvider";
    private static final String MANAGED_LEDGERS = "/managed-ledgers/";
    private static final int MAX_FAILED = 100_000;

    /** A broker keeps its listeners. */
    private static final ConcurrentMap<BrokerService, LoadingTopics> LISTENERS =
            new MapMaker().weakKeys().weakValues().makeMap();

    private final BrokerService broker;
    private final EarlyPermits permits = new EarlyPermits();
    private final Map<String, TopicLoad> loads = new ConcurrentHashMap<>();

    /** Until they have loaded. Clients repeat a failed load, and each early open would create a ledger in vain. */
    private final Set<String> failed = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .maximumSize(MAX_FAILED)
            .<String, Boolean>build()
            .asMap());

    private LoadingTopics(BrokerService broker) {
        this.broker = broker;
    }

    /** Listens from the first call on. */
    static LoadingTopics of(BrokerService broker) {
        LoadingTopics known = LISTENERS.get(broker);
        return known != null ? known : listenTo(broker);
    }

    private static synchronized LoadingTopics listenTo(BrokerService broker) {
        return LISTENERS.computeIfAbsent(broker, first -> {
            LoadingTopics listener = new LoadingTopics(broker);
            broker.addTopicEventListener(listener);
            return listener;
        });
    }

    @Override
    public void handleEvent(String topic, TopicEvent event, EventStage stage, @Nullable Throwable failure) {
        if (event == TopicEvent.LOAD && stage == EventStage.BEFORE) {
            BrokerSupervisions.running(broker.getPulsar())
                    .filter(recovery -> opensEarly(topic, recovery))
                    .ifPresent(recovery -> begin(topic, recovery));
        } else if (event == TopicEvent.UNLOAD && stage == EventStage.BEFORE) {
            // Not at the next check: a broker that shuts down would close the log with a write.
            permits.giveUpLogsOf(topic);
        } else if (event == TopicEvent.LOAD || event == TopicEvent.DELETE) {
            TopicLoad load = loads.remove(topic);
            boolean hadLogs = load != null && load.end();
            if (stage == EventStage.SUCCESS) {
                failed.remove(topic);
            } else if (event == TopicEvent.LOAD && hadLogs) {
                failed.add(topic);
            }
        }
    }

    private boolean opensEarly(String topic, BrokerSupervision recovery) {
        BrokerSettings settings = recovery.brokerSettings();
        return !settings.replayOnly()
                && !settings.keepIdleLogsClosed()
                && !settings.leaseFirstAttempts()
                && loadsEachLog(topic)
                && !failed.contains(topic)
                && permits.hasFree(recovery);
    }

    /** Whether each stored cursor becomes a subscription that asks the plug-in for its log. False in case of doubt. */
    private boolean loadsEachLog(String topic) {
        ServiceConfiguration conf = broker.getPulsar().getConfiguration();
        Object provider = broker.getPulsar().getTransactionPendingAckStoreProvider();
        return topic.startsWith("persistent://")
                && provider != null
                && provider.getClass().getName().equals(PROVIDER)
                && conf.isTransactionCoordinatorEnabled()
                && !conf.isLazyCursorRecovery()
                && StringUtils.isBlank(conf.getTopicFactoryClassName())
                && !broker.isSystemTopic(topic);
    }

    /** A lookup that fails starts nothing, and the load repeats it. */
    private void begin(String topic, BrokerSupervision recovery) {
        TopicLoad load = new TopicLoad();
        Optional.ofNullable(loads.put(topic, load)).ifPresent(TopicLoad::end);
        String path = MANAGED_LEDGERS + TopicNames.managedLedgerOf(topic);
        // The creation of a new topic would drop the cached list of its cursors.
        Future<?> unused = store().exists(path)
                .thenCompose(
                        exists -> exists ? store().getChildren(path) : CompletableFuture.completedFuture(List.of()))
                .thenAccept(cursors -> cursors.stream()
                        .filter(this::isSubscription)
                        .forEach(cursor ->
                                startIfStored(new SubscriptionName(topic, Codec.decode(cursor)), load, recovery)));
    }

    private boolean isSubscription(String cursor) {
        return !cursor.equals(PersistentTopic.DEDUPLICATION_CURSOR_NAME)
                && !cursor.startsWith(broker.getPulsar().getConfiguration().getReplicatorPrefix());
    }

    private void startIfStored(SubscriptionName name, TopicLoad load, BrokerSupervision recovery) {
        TopicLog log = TopicLog.of(broker, name.topic(), name.subscription());
        Future<?> unused = store().exists(MANAGED_LEDGERS + log.name()).thenAccept(exists -> {
            if (exists && permits.hasFree(recovery)) {
                EarlyLog early = new EarlyLog(name, log, recovery, permits);
                if (load.add(name.subscription(), early)) {
                    recovery.openEarly(log.name(), early);
                }
            }
        });
    }

    private MetadataStore store() {
        return broker.getPulsar().getLocalMetadataStore();
    }

    /** Call this while the subscription is being constructed. See {@link EarlyLog#keepFor}. */
    Optional<Found> onConstructed(LiveSubscription live) {
        return Optional.ofNullable(loads.get(live.topic().getName()))
                .flatMap(load -> load.take(live.subscription().getName()))
                .flatMap(early -> early.keepFor(live));
    }

    /** See {@link EarlyPermits#of}. */
    Optional<EarlyLog> earlyOpenOf(String log) {
        return permits.of(log);
    }

    /** Completes when no early open has this log. */
    CompletableFuture<Void> release(String log) {
        return permits.revoke(log);
    }

    /** The early logs of one load of a topic, until their subscriptions come. */
    private static final class TopicLoad {
        private final Map<String, EarlyLog> bySubscription = new HashMap<>();
        private boolean isLate;
        private boolean hadLogs;

        /** False once Pulsar has begun to create the subscriptions. */
        synchronized boolean add(String subscription, EarlyLog early) {
            if (!isLate) {
                bySubscription.put(subscription, early);
                hadLogs = true;
            }
            return !isLate;
        }

        synchronized Optional<EarlyLog> take(String subscription) {
            isLate = true;
            return Optional.ofNullable(bySubscription.remove(subscription));
        }

        /** Gives up the logs whose subscriptions have not come. Returns whether the load had any early log. */
        boolean end() {
            List<EarlyLog> left;
            boolean hadAny;
            synchronized (this) {
                isLate = true;
                hadAny = hadLogs;
                left = List.copyOf(bySubscription.values());
                bySubscription.clear();
            }
            left.forEach(EarlyLog::giveUp);
            return hadAny;
        }
    }
}
