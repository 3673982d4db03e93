package io.ackrecovery.pulsar;

import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/** Checks the classes of one {@link PluginLoader} against the broker, and connects its tools. Thread-safe; blocks. */
final class PluginLinks {

    private static final String WIRING = "io.ackrecovery.pulsar.operations.Wiring";

    private final ClassLoader plugin;
    private final LinkCheck check;
    private boolean isConnected;

    PluginLinks(ClassLoader plugin, ClassLoader broker) {
        this.plugin = plugin;
        check = new LinkCheck(plugin, broker);
    }

    /** See {@link LinkCheck#missing(Set, Set)}. The checks before {@link #connectTools} share the files that they read. */
    synchronized Set<String> missing(Set<String> roots, Set<String> optional) {
        Set<String> missing = check.missing(roots, optional);
        if (isConnected) {
            check.releaseFiles();
        }
        return missing;
    }

    /** Must precede the first provider. Idempotent. */
    synchronized void connectTools() throws ReflectiveOperationException {
        if (!isConnected) {
            callWiring("connect");
            isConnected = true;
            check.releaseFiles();
        }
    }

    /** The tools that would be off, each with the reason. */
    List<?> unsupportedTools() throws ReflectiveOperationException {
        return (List<?>) callWiring("unsupported");
    }

    private Object callWiring(String method) throws ReflectiveOperationException {
        BiFunction<Set<String>, Set<String>, Set<String>> missing = this::missing;
        return plugin.loadClass(WIRING).getMethod(method, BiFunction.class).invoke(null, missing);
    }
}
