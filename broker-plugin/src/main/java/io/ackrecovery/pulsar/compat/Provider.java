package io.ackrecovery.pulsar.compat;

import java.util.Optional;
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

    public static final String KAFKA = "kafka in messagingProtocols";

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

    /** With a Kafka protocol handler, {@link #BUFFERS} still recovers the topics with a mark, skips or losses. */
    public boolean isActive(ServiceConfiguration conf) {
        return isOurs(conf) && obstacle(conf).isEmpty();
    }

    /**
     * The setting because of which this provider leaves the recovery to Pulsar. Payload processors store messages in a
     * form that only Pulsar can read.
     */
    public Optional<String> obstacle(ServiceConfiguration conf) {
        if (this != BUFFERS || !isOurs(conf)) {
            return Optional.empty();
        }
        if (!conf.getBrokerEntryPayloadProcessors().isEmpty()) {
            return Optional.of("brokerEntryPayloadProcessors");
        }
        return hasKafka(conf) ? Optional.of(KAFKA) : Optional.empty();
    }

    public static boolean hasKafka(ServiceConfiguration conf) {
        return conf.getMessagingProtocols().contains("kafka");
    }
}
