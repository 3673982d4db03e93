package io.ackrecovery.pulsar.operations;

import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.ackrecovery.pulsar.runtime.Operations;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.servlet.Servlet;

/** Joins the tools to the replay. {@code PluginLinks} calls it by name, so that the replay links without them. */
public final class Wiring implements Operations {

    private final Tools tools;
    private final Optional<BrokerAdmin> admin;

    private Wiring(Tools tools, InstantSource clock) {
        this.tools = tools;
        admin = tools.start(Tool.ADMIN_API, () -> new BrokerAdmin(tools, clock));
    }

    /** Also checks the tools that start with the actors, so that the first log need not wait for that. Blocks. */
    public static void connect(BiFunction<Set<String>, Set<String>, Set<String>> missing) {
        Tools tools = new Tools(missing);
        List.of(Tool.ADMIN_API, Tool.HANGING, Tool.TOPIC_WATCH).forEach(tools::whyOff);
        BrokerSupervisions.offer(clock -> new Wiring(tools, clock));
    }

    /** The tools that would be off, each with the reason. Blocks. */
    public static List<String> unsupported(BiFunction<Set<String>, Set<String>, Set<String>> missing) {
        return Stream.of(Tool.values())
                .map(new Tools(missing)::whyOff)
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public RecoveryObserver observer() {
        // A method reference would link the class even if it is off.
        return admin.isPresent() ? admin.get().observer() : RecoveryObserver.all();
    }

    @Override
    public Servlet start(Replay replay) {
        return tools.start(Tool.ADMIN_API, () -> admin.orElseThrow().start(replay))
                .orElseGet(
                        () -> new RefusingServlet(tools.refusal(Tool.ADMIN_API).answer()));
    }
}
