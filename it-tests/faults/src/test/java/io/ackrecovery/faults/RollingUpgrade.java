package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.PluginFiles;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.client.admin.PulsarAdmin;

/**
 * Replaces the plug-in of an earlier release by this one, one broker at a time, and then goes back. Each version stores
 * a {@link StoredState}, which must hold after every restart.
 */
final class RollingUpgrade {

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final List<StoredState> stored = new ArrayList<>();

    RollingUpgrade(PulsarCluster cluster, PulsarAdmin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** @param released what the brokers run now */
    void run(PluginFiles released) throws Exception {
        store("released");
        changeTo(PluginFiles.current());
        store("current");
        changeTo(released);
        for (StoredState state : stored) {
            state.commitAndCheck();
        }
    }

    private void store(String name) throws Exception {
        StoredState state = new StoredState(cluster, admin, name);
        state.check();
        stored.add(state);
        say("The %s plug-in has stored skips, a claim, a checkpoint and a decision.", name);
    }

    private void changeTo(PluginFiles plugin) throws Exception {
        for (String broker : PulsarCluster.BROKERS) {
            cluster.stop(broker);
            cluster.install(broker, plugin);
            cluster.start(broker);
            cluster.awaitReady();
            // The other broker has all topics now. This lets both versions serve the same transactions.
            for (String namespace : List.of("public/default", "pulsar/system")) {
                PulsarCluster.awaitRecovery()
                        .untilAsserted(() -> admin.namespaces().unload(namespace));
            }
            for (StoredState state : stored) {
                state.check();
            }
            HttpResponse<String> version = cluster.api(broker, "version");
            assertThat(plugin.jar().toString())
                    .endsWith("-"
                            + new ObjectMapper()
                                    .readTree(version.body())
                                    .path("version")
                                    .asText() + ".jar");
            say("%s runs %s, and what was stored holds.", broker, plugin.jar().getFileName());
        }
    }
}
