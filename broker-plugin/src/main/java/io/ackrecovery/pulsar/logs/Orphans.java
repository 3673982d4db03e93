package io.ackrecovery.pulsar.logs;

import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loads of one broker whose actors have ended, until they are supervised again. Outlives the actor system.
 * Thread-safe; calls no load while it holds its monitor.
 *
 * <p>A log that is in use works without its actor, and a reload disconnects its clients. So such logs are reloaded one
 * by one, and not while the actors keep crashing.
 */
public final class Orphans {

    private static final Logger LOG = LoggerFactory.getLogger(Orphans.class);

    private final Ticker ticker;
    private final Duration quietPeriod;
    private final Set<LoadRequest> blocked = new LinkedHashSet<>();
    private final Map<String, LoadRequest> inUse = new LinkedHashMap<>();
    private long quietSince;

    /** @param quietPeriod how long the actors must have run before a log in use is reloaded */
    public Orphans(Ticker ticker, Duration quietPeriod) {
        this.ticker = ticker;
        this.quietPeriod = quietPeriod;
    }

    /** Fails a load that has opened nothing. A handle that has received no record asks again by itself. */
    public void interrupt(String log, LoadRequest load) {
        load.failed(HandleExceptions.supervisionEnded(log));
        if (!load.isUntouched()) {
            addBlocked(load);
        }
    }

    /** For a load whose clients wait, or that an operator must see. */
    synchronized void addBlocked(LoadRequest load) {
        blocked.add(load);
    }

    synchronized void addInUse(String log, LoadRequest load) {
        beginQuietPeriod();
        inUse.put(log, load);
    }

    /** Call this when the actors start. */
    public synchronized void beginQuietPeriod() {
        quietSince = ticker.nanos();
    }

    /**
     * Reloads all blocked logs, and at most one that is in use. Call it periodically while the actors run.
     *
     * @param isStorageFailing whether a log that works now might not load again
     */
    public void reload(boolean isStorageFailing) {
        takeBlocked().forEach(Orphans::reloadOne);
        Optional<LoadRequest> next = isStorageFailing ? Optional.empty() : takeInUse();
        while (next.isPresent() && !reloadOne(next.get())) {
            next = takeInUse();
        }
    }

    private static boolean reloadOne(LoadRequest load) {
        try {
            return load.reloadAfterCrash();
        } catch (RuntimeException failed) {
            LOG.warn("Failed to reload a log after the end of its actor: {}", Causes.text(failed));
            return false;
        }
    }

    private synchronized List<LoadRequest> takeBlocked() {
        List<LoadRequest> all = List.copyOf(blocked);
        blocked.clear();
        return all;
    }

    private synchronized Optional<LoadRequest> takeInUse() {
        if (ticker.nanos() - quietSince < quietPeriod.toNanos()) {
            return Optional.empty();
        }
        return inUse.keySet().stream().findFirst().map(inUse::remove);
    }
}
