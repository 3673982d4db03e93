package io.ackrecovery.it.support;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import org.apache.commons.lang3.reflect.MethodUtils;

/** The plug-in's actor system in a broker, accessed through the plug-in's class loader. */
public final class PluginActors {

    private final ClassLoader loader;
    private final Object system;

    private PluginActors(ClassLoader loader, Object system) {
        this.loader = loader;
        this.system = system;
    }

    /** @param broker must have loaded a subscription */
    public static PluginActors of(RunningBroker broker) throws ReflectiveOperationException {
        Class<?> supervisions = broker.pluginLoader().loadClass("io.ackrecovery.pulsar.runtime.BrokerSupervisions");
        Object recovery = ((Map<?, ?>) Interception.field(supervisions, "BROKERS", null)).get(broker.broker());
        return new PluginActors(broker.pluginLoader(), Interception.field(recovery.getClass(), "system", recovery));
    }

    /** Stops the actors of all logs, as no exception does. */
    public void killLogActors() throws ReflectiveOperationException {
        Object logs = MethodUtils.invokeMethod(
                MethodUtils.invokeMethod(system, "classicSystem"), "actorSelection", "/system/logs/*");
        Object pill =
                MethodUtils.invokeStaticMethod(loader.loadClass("org.apache.pekko.actor.PoisonPill"), "getInstance");
        MethodUtils.invokeMethod(logs, "tell", pill, null);
    }

    /** Starts an actor that throws an {@link OutOfMemoryError}. */
    public void runOutOfMemory() throws ReflectiveOperationException {
        Class<?> function = loader.loadClass("org.apache.pekko.japi.function.Function");
        Class<?> behaviors = loader.loadClass("org.apache.pekko.actor.typed.javadsl.Behaviors");
        Class<?> props = loader.loadClass("org.apache.pekko.actor.typed.Props");
        Object failing = Interception.wrap(function, null, (none, method, arguments) -> {
            throw new OutOfMemoryError("thrown on purpose");
        });
        Object behavior = behaviors.getMethod("setup", function).invoke(null, failing);
        Method spawn = Arrays.stream(loader.loadClass("org.apache.pekko.actor.typed.ActorSystem")
                        .getMethods())
                .filter(method -> method.getName().equals("systemActorOf") && method.getParameterCount() == 3)
                .findFirst()
                .orElseThrow();
        spawn.invoke(system, behavior, "failing", props.getMethod("empty").invoke(null));
    }
}
