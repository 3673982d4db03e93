package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginThreads;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Closed brokers leave no threads and no classes of the plug-in in the JVM. */
@Tag("long")
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class PluginLeakIT {

    @Test
    void closedBrokersLeaveNoThreadsAndNoClasses(BrokerCluster cluster) throws Exception {
        forgetLoader();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            loaders.add(replayAndCloseBroker(cluster));
            PluginThreads.awaitEnd();
        }
        // Pulsar itself keeps a reference to the last closed broker until the next one starts.
        cluster.start(BrokerCluster.STOCK, conf -> {}).close();
        linkEquals();
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            System.gc();
            assertThat(loaders).allMatch(loader -> loader.refersTo(null));
        });
    }

    /** All brokers in a JVM share the classes of the plug-in, and an earlier test may still refer to them. */
    private static void forgetLoader() throws ReflectiveOperationException {
        Class<?> owner = Class.forName("io.ackrecovery.pulsar.PluginClasses");
        Interception.setField(owner, "shared", null, new WeakReference<>(null));
    }

    /** The JDK keeps the class of the record whose equals method was linked last, which may be one of the plug-in. */
    private static void linkEquals() {
        record Last(int any) {}
        assertThat(new Last(1)).isEqualTo(new Last(1));
    }

    private static WeakReference<ClassLoader> replayAndCloseBroker(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/restarts";
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS)) {
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, 2);
                TransactionClient.ack(consumer, ours.client().begin(), 1);
            }
            assertThat(PluginThreads.names()).isNotEmpty();
            return new WeakReference<>(ours.pluginLoader());
        }
    }
}
