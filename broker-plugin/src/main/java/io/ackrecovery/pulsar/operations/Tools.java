package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.recoveries.Refusal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pulsar.PulsarVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows which tools this release of Pulsar can run. Thread-safe. The first question about a tool reads class files. */
final class Tools {

    private static final Logger LOG = LoggerFactory.getLogger(Tools.class);

    private static final int NOT_IMPLEMENTED = 501;

    private final BiFunction<Set<String>, Set<String>, Set<String>> missing;
    private final Map<Tool, Optional<String>> reasons = new ConcurrentHashMap<>();
    private final Set<Tool> reported = ConcurrentHashMap.newKeySet();

    /** @param missing finds what Pulsar lacks for {@link Tool#roots}, without {@link Tool#optional} */
    Tools(BiFunction<Set<String>, Set<String>, Set<String>> missing) {
        this.missing = missing;
    }

    /** The name of the tool and what Pulsar lacks for it; empty if it can run. */
    Optional<String> whyOff(Tool tool) {
        return reasons.computeIfAbsent(tool, this::check);
    }

    private Optional<String> check(Tool tool) {
        Set<String> lacking = missing.apply(tool.roots(), tool.optional());
        String more = lacking.size() > 1 ? " and " + (lacking.size() - 1) + " more" : "";
        return lacking.stream()
                .findFirst()
                .map(first -> tool + ", because Pulsar " + PulsarVersion.getVersion() + " lacks " + first + more);
    }

    /** Empty if the tool is off, which is logged once. */
    <T> Optional<T> start(Tool tool, Supplier<T> start) {
        if (whyOff(tool).isEmpty()) {
            try {
                return Optional.of(start.get());
            } catch (LinkageError changed) {
                // The check compares members. It misses a class that has become an interface, for example.
                reasons.put(tool, Optional.of(tool + ", because of " + changed));
            }
        }
        if (reported.add(tool)) {
            LOG.warn("A feature of Ack Recovery is off: {}", whyOff(tool).orElseThrow());
        }
        return Optional.empty();
    }

    /** The answer on the routes of a tool that is off. */
    Refusal refusal(Tool tool) {
        return new Refusal(
                NOT_IMPLEMENTED, "this broker runs without " + whyOff(tool).orElseThrow() + "; upgrade Ack Recovery");
    }
}
