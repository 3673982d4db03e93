package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.awaitility.Awaitility;

/** The threads of the plug-in in this JVM. */
public final class PluginThreads {

    private PluginThreads() {}

    public static List<String> names() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("ack-recovery"))
                .toList();
    }

    /** Waits until all threads have ended, a second or two after the broker. */
    public static void awaitEnd() {
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(() -> assertThat(names()).isEmpty());
    }
}
