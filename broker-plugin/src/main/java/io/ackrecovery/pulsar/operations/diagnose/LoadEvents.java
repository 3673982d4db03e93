package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerNotFoundException;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.BrokerServiceException.TopicMigratedException;
import org.apache.pulsar.broker.service.TopicEventsListener;
import org.jspecify.annotations.Nullable;

/** Remembers the topics whose last load has failed, because Pulsar keeps no trace of them. Thread-safe. */
final class LoadEvents implements TopicEventsListener {
    private static final int MAX_TOPICS = 1_000;

    private static final Duration KEPT = Duration.ofHours(1);

    private static final int REPEATED = 3;

    /** What the checks of a failure have found. The next failure is {@link #NEW} again. */
    enum Checked {
        NEW,
        /** A ledger has explained it. */
        EXPLAINED,
        /** No reason is known why it would happen again. */
        OVER
    }

    /** @param times the failures since the last successful load */
    record Failed(String topic, String error, int times, Clocks.Moment at, Checked checked) {

        /** A refusal needs no second failure to last. */
        boolean isRepeated() {
            return times >= REPEATED || isRefusal(error);
        }
    }

    /** Pulsar keeps only the text of BookKeeper's error. Unlike an outage, a refusal shows in no check of the bookies. */
    static boolean isRefusal(String error) {
        return error.contains(BKException.getMessage(BKException.Code.UnauthorizedAccessException));
    }

    private final Clocks clocks;

    /** The latest failure last. Guarded by this object. */
    private final Map<String, Failed> failed = new LinkedHashMap<>();

    LoadEvents(Clocks clocks) {
        this.clocks = clocks;
    }

    @Override
    public synchronized void handleEvent(
            String topic, TopicEvent event, EventStage stage, @Nullable Throwable failure) {
        if (stage == EventStage.SUCCESS && (event == TopicEvent.LOAD || event == TopicEvent.DELETE)) {
            failed.remove(topic);
        } else if (event == TopicEvent.LOAD && failure != null && topic.startsWith("persistent://")) {
            onFailed(topic, Causes.unwrap(failure));
        }
    }

    private void onFailed(String topic, Throwable cause) {
        Failed earlier = failed.remove(topic);
        if (cause instanceof ManagedLedgerNotFoundException
                || cause instanceof ServiceUnitNotReadyException
                || cause instanceof TopicMigratedException) {
            return;
        }
        failed.put(
                topic,
                new Failed(
                        topic,
                        Causes.textWithInnermost(cause),
                        earlier == null ? 1 : earlier.times() + 1,
                        clocks.now(),
                        Checked.NEW));
        if (failed.size() > MAX_TOPICS) {
            failed.remove(failed.keySet().iterator().next());
        }
    }

    /** Prefers repeated failures, so that single ones of other topics cannot hide them. */
    synchronized List<Failed> latest(int max) {
        failed.values().removeIf(each -> millisSince(each) > KEPT.toMillis());
        List<Failed> open = failed.values().stream()
                .filter(each -> each.checked() != Checked.OVER)
                .sorted(Comparator.comparing(Failed::isRepeated))
                .toList();
        return open.subList(Math.max(0, open.size() - max), open.size());
    }

    long millisSince(Failed load) {
        return clocks.since(load.at());
    }

    /** In milliseconds since 1970. */
    long timeOf(Failed load) {
        return clocks.wallOf(load.at());
    }

    synchronized @Nullable Failed find(String topic) {
        return failed.get(topic);
    }

    synchronized void set(Failed load, Checked checked) {
        failed.replace(load.topic(), load, new Failed(load.topic(), load.error(), load.times(), load.at(), checked));
    }
}
