package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerClassPath;
import io.ackrecovery.pulsar.ActorPendingAckStoreProvider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.junit.jupiter.api.Test;

/** The jar that an operator copies into a broker's {@code lib} folder. */
class PluginJarIT {

    private static final long MIB = 1024 * 1024;
    private static final String NESTED = "META-INF/ack-recovery/";

    private final Path jar = Path.of(ActorPendingAckStoreProvider.class
            .getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .getPath());

    /** In a package of Pulsar, because they need a constructor there that is not public. */
    private static final String BUFFER =
            "org/apache/pulsar/broker/transaction/buffer/impl/(SupervisedTransactionBuffer|RecentAborts)(\\$.+)?\\.class";

    @Test
    void isSmallEnough() throws IOException {
        assertThat(Files.size(jar)).isLessThan(32 * MIB);
    }

    @Test
    void exposesOnlyTheProviders() throws IOException {
        try (JarFile open = new JarFile(jar.toFile())) {
            assertThat(open.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")))
                    .allMatch(name ->
                            name.matches("io/ackrecovery/pulsar/(compat/(internal/)?)?[^/]+") || name.matches(BUFFER));
        }
    }

    @Test
    void containsNoLibrariesOfTheBroker() throws IOException {
        assertThat(nestedPackages())
                .noneMatch(name -> name.startsWith("org/apache/pulsar/"))
                .noneMatch(name -> name.startsWith("org/apache/bookkeeper/"))
                .noneMatch(name -> name.startsWith("io/netty/"))
                .noneMatch(name -> name.startsWith("com/google/"))
                .noneMatch(name -> name.startsWith("org/slf4j/"))
                .noneMatch(name -> name.startsWith("ch/qos/"))
                .anyMatch(name -> name.startsWith("org/apache/pekko/"));
    }

    @Test
    void loadsWithoutAnyOtherJar() throws Exception {
        try (BrokerClassPath broker = new BrokerClassPath();
                URLClassLoader lib = new URLClassLoader(new URL[] {jar.toUri().toURL()}, broker)) {
            Object provider = TransactionPendingAckStoreProvider.class.cast(
                    lib.loadClass("io.ackrecovery.pulsar.ActorPendingAckStoreProvider")
                            .getConstructor()
                            .newInstance());

            assertThat(provider.getClass().getClassLoader()).isSameAs(lib);
        }
    }

    @Test
    void refusesABrokerThatLacksAClass() throws Exception {
        String lacking = "org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter";
        try (BrokerClassPath broker = new BrokerClassPath();
                URLClassLoader lib = new URLClassLoader(new URL[] {jar.toUri().toURL()}, broker) {
                    @Override
                    public URL getResource(String name) {
                        return name.equals(lacking.replace('.', '/') + ".class") ? null : super.getResource(name);
                    }
                }) {
            Constructor<?> provider = lib.loadClass("io.ackrecovery.pulsar.ActorPendingAckStoreProvider")
                    .getConstructor();

            assertThatThrownBy(provider::newInstance)
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(
                            "Ack Recovery does not support Pulsar " + PulsarVersion.getVersion() + ", which lacks "
                                    + lacking
                                    + ": use Pulsar 4.0.8, 4.2.4 or 5.0.0 (older patch releases are not supported), upgrade"
                                    + " Ack Recovery, or remove the plug-in's TransactionPendingAckStoreProvider from broker.conf");
        }
    }

    private Set<String> nestedPackages() throws IOException {
        Set<String> packages = new TreeSet<>();
        try (JarFile open = new JarFile(jar.toFile())) {
            for (JarEntry nested : open.stream()
                    .filter(entry -> entry.getName().startsWith(NESTED) && !entry.isDirectory())
                    .toList()) {
                try (InputStream in = open.getInputStream(nested);
                        JarInputStream entries = new JarInputStream(in)) {
                    for (JarEntry entry = entries.getNextJarEntry(); entry != null; entry = entries.getNextJarEntry()) {
                        if (entry.getName().endsWith(".class")) {
                            packages.add(
                                    entry.getName().substring(0, entry.getName().lastIndexOf('/') + 1));
                        }
                    }
                }
            }
        }
        return packages;
    }
}
