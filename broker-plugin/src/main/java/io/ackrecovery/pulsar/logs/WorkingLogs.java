package io.ackrecovery.pulsar.logs;

import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The logs of one broker that are replayed and in use. They work without an actor, and might not load again, so the
 * next actor system takes them over as they are. Thread-safe.
 */
public final class WorkingLogs {

    /** @param isAdopted whether its recovery has ended with an earlier actor system */
    private record Working(
            LoadRequest load, LoadRequest.OpenLog log, Progress progress, List<Gap> gaps, boolean isAdopted) {

        RecoveryStatus status(String id) {
            return new RecoveryStatus(id, RecoveryPhase.RECOVERED, 0, progress, gaps, null, null, null, false, false);
        }
    }

    private final Map<String, Working> logs = new ConcurrentHashMap<>();

    void add(String name, LoadRequest load, LoadRequest.OpenLog log, Progress progress, List<Gap> gaps) {
        logs.put(name, new Working(load, log, progress, gaps, false));
    }

    /** Has no effect if a later load has the log. */
    public void remove(String name, LoadRequest load) {
        Working working = logs.get(name);
        while (working != null && working.load() == load && !logs.remove(name, working)) {
            working = logs.get(name);
        }
    }

    boolean contains(String name, LoadRequest load) {
        Working working = logs.get(name);
        return working != null && working.load() == load;
    }

    /** The logs whose owners have not taken over the result of the replay yet. */
    public Set<String> unready() {
        return logs.entrySet().stream()
                .filter(each -> each.getValue().load().isInLastStep())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Once a snapshot has passed the gaps of a topic, its replay is complete, but its messages are not. */
    List<Gap> gapsOf(RecoveryStatus status) {
        Working working =
                status.phase() == RecoveryPhase.RECOVERED && status.gaps().isEmpty() ? logs.get(status.id()) : null;
        return working == null ? status.gaps() : working.load().earlierGaps();
    }

    /** Call this periodically. */
    public void endGivenUp() {
        logs.values().forEach(working -> working.load().endGivenUp());
    }

    /** Call this before the new actors can receive a load. */
    public void handOverTo(ActorRef<BrokerLogs.Command> parent) {
        logs.replaceAll((name, old) -> new Working(old.load(), old.log(), old.progress(), old.gaps(), true));
        logs.forEach((name, working) -> parent.tell(new BrokerLogs.Adopt(name, working.load(), working.log())));
    }

    /** The status of a log that the supervisor does not know. */
    Optional<RecoveryStatus> findAdopted(String name) {
        return Optional.ofNullable(logs.get(name)).filter(Working::isAdopted).map(working -> working.status(name));
    }

    /** Adds the logs that the supervisor does not know to its answer for this page. */
    SupervisorStatus withAdopted(SupervisorStatus page, String after, int limit) {
        NavigableMap<String, RecoveryStatus> all = new TreeMap<>();
        logs.forEach((name, working) -> {
            if (working.isAdopted()) {
                all.put(name, working.status(name));
            }
        });
        int adopted = all.size();
        if (adopted == 0) {
            return page;
        }
        page.recoveries().forEach(status -> all.put(status.id(), status));
        Collection<RecoveryStatus> rest = all.tailMap(after, false).values();
        // The supervisor may have a lower limit, and a longer page would pass over its next recoveries.
        int size = page.more() ? page.recoveries().size() : Math.max(1, limit);
        Map<RecoveryPhase, Integer> byPhase = new HashMap<>(page.byPhase());
        byPhase.merge(RecoveryPhase.RECOVERED, adopted, Integer::sum);
        return new SupervisorStatus(
                rest.stream().limit(size).toList(),
                page.total() + adopted,
                byPhase,
                page.outage(),
                page.permitLimit(),
                page.permitsInUse(),
                page.retryPermitLimit(),
                page.retryPermitsInUse(),
                page.more() || rest.size() > size);
    }
}
