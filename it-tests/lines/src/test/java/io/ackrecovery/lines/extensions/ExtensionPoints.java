package io.ackrecovery.lines.extensions;

import io.ackrecovery.it.support.Roles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pulsar.broker.delayed.BucketDelayedDeliveryTrackerFactory;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;
import org.apache.pulsar.common.intercept.AppendBrokerTimestampMetadataInterceptor;
import org.apache.pulsar.common.intercept.AppendIndexMetadataInterceptor;
import org.apache.pulsar.compaction.EventTimeCompactionServiceFactory;

/** The settings with which users make a broker load their code. */
final class ExtensionPoints {

    static final String PAYLOAD_PROCESSORS = "brokerEntryPayloadProcessors";

    /** With the values that {@link ExtensionsIT} uses. */
    static final Map<String, String> LOADED = Map.ofEntries(
            Map.entry("brokerInterceptors", Archive.INTERCEPTOR.extension),
            Map.entry("entryFilterNames", Archive.ENTRY_FILTER.extension),
            Map.entry("messagingProtocols", Archive.PROTOCOL_HANDLER.extension),
            Map.entry("additionalServlets", Archive.SERVLET.extension),
            Map.entry(PAYLOAD_PROCESSORS, Scrambler.class.getName()),
            Map.entry(
                    "brokerEntryMetadataInterceptors",
                    AppendIndexMetadataInterceptor.class.getName() + ","
                            + AppendBrokerTimestampMetadataInterceptor.class.getName()),
            Map.entry("authenticationProviders", Roles.settings().get("authenticationProviders")),
            Map.entry("brokerClientAuthenticationPlugin", AuthenticationToken.class.getName()),
            Map.entry("authorizationProvider", OnCallAuthorization.class.getName()),
            Map.entry("topicFactoryClassName", CountingTopics.class.getName()),
            Map.entry("compactionServiceFactoryClassName", EventTimeCompactionServiceFactory.class.getName()),
            Map.entry("delayedDeliveryTrackerFactoryClassName", BucketDelayedDeliveryTrackerFactory.class.getName()),
            Map.entry("topicPoliciesServiceClassName", FixedPolicies.class.getName()));

    /** Those of {@link #LOADED} for which the manual names a limit. */
    static final Set<String> LIMITED = Set.of("brokerInterceptors", "messagingProtocols", PAYLOAD_PROCESSORS);

    /** @param status as in the manual */
    record NotLoaded(String status, String reason, List<String> settings) {
        NotLoaded(String status, String reason, String... settings) {
            this(status, reason, List.of(settings));
        }
    }

    static final String TESTED = "tested";
    static final String WITH_LIMIT = "works with a limit";
    static final String LEFT_TO_PULSAR = "left to Pulsar";

    static final List<NotLoaded> NOT_LOADED = List.of(
            new NotLoaded(
                    TESTED,
                    "They install the plug-in",
                    "transactionPendingAckStoreProviderClassName",
                    "transactionMetadataStoreProviderClassName",
                    "transactionBufferProviderClassName"),
            new NotLoaded(
                    WITH_LIMIT,
                    "Other tests cover storage",
                    "managedLedgerStorageClassName",
                    "managedLedgerOffloadDriver"),
            new NotLoaded(
                    LEFT_TO_PULSAR,
                    "The plug-in asks Pulsar for the owner of a topic",
                    "loadManagerClassName",
                    "loadManagerServiceUnitStateTableViewClassName",
                    "loadBalancerLoadPlacementStrategy",
                    "loadBalancerLoadSheddingStrategy",
                    "loadBalancerPlacementStrategy",
                    "topicBundleAssignmentStrategy"),
            new NotLoaded(
                    LEFT_TO_PULSAR,
                    "They secure connections",
                    "bookkeeperClientAuthenticationPlugin",
                    "bookkeeperTLSProviderFactoryClass",
                    "sslFactoryPlugin",
                    "brokerClientSslFactoryPlugin",
                    "tlsFactoryClassName",
                    "brokerClientTlsFactoryClassName"),
            new NotLoaded(
                    LEFT_TO_PULSAR,
                    "No replay calls them",
                    "schemaRegistryStorageClassName",
                    "schemaRegistryCompatibilityCheckers",
                    "dispatchRateLimiterFactoryClassName",
                    "resourceUsageTransportClassName",
                    "pulsarResourcesExtendedClassName",
                    "packagesManagementStorageProvider",
                    "functionsWorkerServiceNarPackage",
                    "jvmGCMetricsLoggerClassName"));

    private ExtensionPoints() {}

    static Map<String, String> statusBySetting() {
        Map<String, String> statuses = new TreeMap<>();
        LOADED.keySet().forEach(setting -> statuses.put(setting, LIMITED.contains(setting) ? WITH_LIMIT : TESTED));
        NOT_LOADED.forEach(group -> group.settings().forEach(setting -> statuses.put(setting, group.status())));
        return statuses;
    }
}
