package io.ackrecovery.supervisor.cluster;

import java.util.List;

/** The dependencies that only the cluster needs. They are optional in this module's POM. */
final class ClusterLibraries {

    private record Library(String artifact, String anyClass) {}

    private static final List<Library> NEEDED = List.of(
            new Library("pekko-cluster-typed_2.13", "org.apache.pekko.cluster.typed.Cluster"),
            new Library(
                    "pekko-serialization-jackson_2.13",
                    "org.apache.pekko.serialization.jackson.JacksonCborSerializer"));

    private ClusterLibraries() {}

    /** @throws IllegalStateException naming each missing dependency */
    static void require(ClassLoader loader) {
        List<String> missing = NEEDED.stream()
                .filter(library -> !has(loader, library.anyClass()))
                .map(library -> "org.apache.pekko:" + library.artifact())
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("the cluster needs " + String.join(" and ", missing)
                    + ": add each as a dependency, with the version from io.ackrecovery:ack-recovery-bom");
        }
    }

    private static boolean has(ClassLoader loader, String name) {
        try {
            Class.forName(name, false, loader);
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError missing) {
            return false;
        }
    }
}
