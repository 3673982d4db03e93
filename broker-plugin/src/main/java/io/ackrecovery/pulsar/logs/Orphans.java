package io.ackrecovery.pulsar.logs;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The loads of one broker whose actors have ended, until they are supervised again. Outlives the actor system.
 * Thread-safe; calls no load while it holds its monitor.
 *
 * <p>A log that is in use works without its actor, and might not load again. It is among the {@link WorkingLogs}.
 */
public final class Orphans {

    private final Set<LoadRequest> blocked = new LinkedHashSet<>();

    /** Fails a load that has opened nothing. A handle that has received no record asks again by itself. */
    public void interrupt(String log, LoadRequest load) {
        BrokerLog.fail(load, HandleExceptions.supervisionEnded(log));
        if (!load.isUntouched()) {
            addBlocked(load);
        }
    }

    /** For a load whose clients wait, or that an operator must see. */
    synchronized void addBlocked(LoadRequest load) {
        blocked.add(load);
    }

    /** Call this periodically while the actors run. */
    public void reload() {
        takeBlocked().forEach(load -> load.calls().run(load::reloadAfterCrash));
    }

    private synchronized List<LoadRequest> takeBlocked() {
        List<LoadRequest> all = List.copyOf(blocked);
        blocked.clear();
        return all;
    }
}
