package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterLibrariesTest {

    /** Runs on the reduced class path. */
    public static final class Preflight implements Runnable {
        @Override
        public void run() {
            ClusterPreflight.check(ClusterSettings.create(ConfigFactory.parseString("ack-recovery.cluster.port = 0")
                    .withFallback(ConfigFactory.defaultReference(getClass().getClassLoader()))));
        }
    }

    /** Runs on the reduced class path. The missing library is reported before any argument is used. */
    public static final class Start implements Runnable {
        @Override
        public void run() {
            ClusterNode.start(null, null, null, null, null, null, null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pekko-cluster-typed_2.13", "pekko-serialization-jackson_2.13"})
    void thePreflightAndTheStartNameAMissingDependency(String artifact) throws Exception {
        List<URL> rest = new ArrayList<>();
        for (String part : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!part.contains(artifact)) {
                rest.add(Path.of(part).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(rest.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (Class<?> caller : List.of(Preflight.class, Start.class)) {
                Runnable call = (Runnable)
                        loader.loadClass(caller.getName()).getConstructor().newInstance();

                assertThatThrownBy(call::run)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageStartingWith("the cluster needs org.apache.pekko:" + artifact + ":");
            }
        }
    }
}
