package io.ackrecovery.pulsar;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * Loads classes from the jars inside the plug-in's jar, so that the plug-in and the broker do not see each other's libraries. Only the
 * {@link #SHARED} packages come from the broker; other classes come from the nested jars or the JDK, and resources from the nested jars.
 */
final class PluginLoader extends ClassLoader {

    /** The types in the broker's interfaces, its logging, metrics, web server and HTTP client, and our access to its internals. */
    private static final List<String> SHARED = List.of(
            "io.ackrecovery.pulsar.compat.",
            "org.apache.pulsar.",
            "org.apache.bookkeeper.",
            "org.apache.zookeeper.",
            "org.apache.commons.lang3.",
            "io.netty.",
            "org.asynchttpclient.",
            "com.google.common.",
            "com.google.protobuf.",
            "io.opentelemetry.",
            "javax.servlet.",
            "org.slf4j.");

    static {
        registerAsParallelCapable();
    }

    private final NestedJars jars;
    private final ClassLoader broker;
    private final ProtectionDomain domain;
    private final PluginLinks links;

    private PluginLoader(NestedJars jars, ClassLoader broker, ProtectionDomain domain) {
        super("ack-recovery", ClassLoader.getPlatformClassLoader());
        this.jars = jars;
        this.broker = broker;
        this.domain = domain;
        links = new PluginLinks(this, broker);
    }

    PluginLinks links() {
        return links;
    }

    /** Creates a loader for the jar that this class was loaded from. */
    static PluginLoader create() {
        ProtectionDomain domain = PluginLoader.class.getProtectionDomain();
        try {
            NestedJars jars = NestedJars.of(domain.getCodeSource().getLocation());
            return new PluginLoader(jars, PluginLoader.class.getClassLoader(), domain);
        } catch (IOException broken) {
            throw new UncheckedIOException(
                    "Ack Recovery cannot read the plug-in's jar, or cannot unpack it into "
                            + System.getProperty("java.io.tmpdir"),
                    broken);
        }
    }

    /** Whether the class comes from the broker. */
    static boolean isShared(String name) {
        return SHARED.stream().anyMatch(name::startsWith);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (isShared(name)) {
            return broker.loadClass(name);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            return jars.find(path(name)).isPresent() ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        NestedJars.Found found = jars.find(path(name)).orElseThrow(() -> new ClassNotFoundException(name));
        try {
            byte[] code = found.read();
            return defineClass(name, code, 0, code.length, domain);
        } catch (IOException broken) {
            throw new ClassNotFoundException(name, broken);
        }
    }

    private static String path(String className) {
        return className.replace('.', '/') + ".class";
    }

    @Override
    public URL getResource(String name) {
        return findResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) {
        return findResources(name);
    }

    @Override
    protected URL findResource(String name) {
        return jars.find(name).map(NestedJars.Found::url).orElse(null);
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        return Collections.enumeration(
                jars.findAll(name).stream().map(NestedJars.Found::url).toList());
    }
}
