package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.compat.UnsupportedPulsar;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.util.function.Supplier;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;

/**
 * Creates the parts of the plug-in that implement the broker's providers. All brokers in this JVM share their classes, which are unloaded
 * with the last broker: so the providers of one broker find the same supervisor.
 */
final class PluginClasses {

    private static WeakReference<PluginLoader> shared = new WeakReference<>(null);

    private PluginClasses() {}

    /**
     * @param type the broker's interface
     * @param name the class that implements it; has a constructor for a provider of the same type
     * @param stock Pulsar's default provider
     * @throws IllegalStateException if this version of Pulsar lacks something that the plug-in needs, or if the plug-in's jar is damaged
     */
    static <T> T create(Feature recovery, Class<T> type, String name, T stock) {
        initialize(TxnLogBufferedWriter.class);
        PluginLoader loader = loader();
        UnsupportedPulsar.refuse(type, new LinkCheck(loader, PluginLoader.class.getClassLoader()).missing(name));
        Compatibility.ofBroker().require(recovery, type);
        try {
            return loader.loadClass(name).asSubclass(type).getConstructor(type).newInstance(stock);
        } catch (InvocationTargetException thrown) {
            throw new IllegalStateException("Ack Recovery cannot start", thrown.getCause());
        } catch (ReflectiveOperationException | LinkageError broken) {
            throw new IllegalStateException("Ack Recovery cannot be loaded from the plug-in's jar", broken);
        }
    }

    /** A static exception of the class has the stack trace of its initialization, which must not contain classes of the plug-in. */
    private static void initialize(Class<?> type) {
        try {
            Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Pulsar's default provider, which is another class since 5.0. That one also serves scalable topics, which have no log. */
    static <T> T newInstance(Class<T> type, String since50, Supplier<T> before) {
        try {
            return Class.forName(since50).asSubclass(type).getConstructor().newInstance();
        } catch (ReflectiveOperationException missing) {
            return before.get();
        }
    }

    static synchronized PluginLoader loader() {
        PluginLoader loader = shared.get();
        if (loader == null) {
            loader = PluginLoader.create();
            shared = new WeakReference<>(loader);
        }
        return loader;
    }
}
