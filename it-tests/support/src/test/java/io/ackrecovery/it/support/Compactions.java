package io.ackrecovery.it.support;

import org.apache.pulsar.client.admin.LongRunningProcessStatus.Status;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** Controls compactions through the admin API. Blocking. */
public final class Compactions {

    private Compactions() {}

    /**
     * Pulsar compacts snapshot topics each minute, and then no longer needs the ledger that a test is about to damage.
     * Call this before the namespace has a topic.
     */
    public static void onlyOnRequest(PulsarAdmin admin, String namespace) throws PulsarAdminException {
        admin.namespaces().setCompactionThreshold(namespace, Long.MAX_VALUE);
    }

    /**
     * Starts the compaction of a topic that has new messages. While the transaction buffer of a compacted topic recovers,
     * Pulsar 4.2 sees no new message, and accepts the request without starting anything. So this repeats it.
     */
    public static void start(PulsarAdmin admin, String topic) {
        Pause.until(() -> {
            admin.topics().triggerCompaction(topic);
            return admin.topics().compactionStatus(topic).status != Status.NOT_RUN;
        });
    }
}
