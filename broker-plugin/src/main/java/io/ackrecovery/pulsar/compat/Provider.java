package io.ackrecovery.pulsar.compat;

import org.apache.pulsar.broker.ServiceConfiguration;

/** The three settings of broker.conf through which the plug-in enters a broker. */
public enum Provider {
    SUBSCRIPTIONS(
            Feature.PENDING_ACK_RECOVERY,
            "transactionPendingAckStoreProviderClassName",
            "ActorPendingAckStoreProvider"),
    COORDINATORS(
            Feature.COORDINATOR_RECOVERY,
            "transactionMetadataStoreProviderClassName",
            "ActorTransactionMetadataStoreProvider"),
    BUFFERS(Feature.BUFFER_RECOVERY, "transactionBufferProviderClassName", "ActorTransactionBufferProvider");

    private final Feature recovery;
    private final String key;
    private final String ownClass;

    Provider(Feature recovery, String key, String simpleName) {
        this.recovery = recovery;
        this.key = key;
        ownClass = "io.ackrecovery.pulsar." + simpleName;
    }

    public Feature recovery() {
        return recovery;
    }

    public String key() {
        return key;
    }

    public String ownClass() {
        return ownClass;
    }

    public String configuredClass(ServiceConfiguration conf) {
        return switch (this) {
            case SUBSCRIPTIONS -> conf.getTransactionPendingAckStoreProviderClassName();
            case COORDINATORS -> conf.getTransactionMetadataStoreProviderClassName();
            case BUFFERS -> conf.getTransactionBufferProviderClassName();
        };
    }

    public boolean isOurs(ServiceConfiguration conf) {
        return ownClass.equals(configuredClass(conf));
    }

    /** Payload processors store messages in a form that only Pulsar's own recovery of buffers can read. */
    public boolean isActive(ServiceConfiguration conf) {
        return isOurs(conf)
                && (this != BUFFERS || conf.getBrokerEntryPayloadProcessors().isEmpty());
    }
}
