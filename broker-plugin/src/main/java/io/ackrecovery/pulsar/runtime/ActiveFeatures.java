package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.log.internal.loss.BookKeeperMetadata;
import io.ackrecovery.pulsar.checkpoint.CheckpointSettings;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.store.internal.BudgetSize;
import io.ackrecovery.supervisor.cluster.ClusterPreflight;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;

/** Says what a configuration turns on, for the start-up line and for {@code ack-recovery check}. */
public final class ActiveFeatures implements BiFunction<ServiceConfiguration, Consumer<String>, String> {

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[?::1]?");
    private static final Pattern CLUSTER_KEY = Pattern.compile("(?<!\\S)ack-recovery\\.cluster(\\.[a-z-]+)+");

    /** {@code check} has no broker whose clock it could use. */
    private final InstantSource clock = InstantSource.system();

    /**
     * @throws IllegalArgumentException with the key if a setting is invalid
     * @throws IllegalStateException if the broker would start, but its cluster needs a correction
     */
    @Override
    public String apply(ServiceConfiguration conf, Consumer<String> warnings) {
        BrokerSettings settings = BrokerSettings.read(conf, warnings);
        if (settings.replayOnly()) {
            warnings.accept("ackRecoveryBrokerReplayOnly=true turns off the guards against Pulsar's deadlock and lost"
                    + " commits, and the check for hanging transactions: remove it, unless you are ruling out a guard");
        }
        if (!BookKeeperMetadata.showsTimes(bookKeeperUri(conf))) {
            warnings.accept(
                    "The protection against bookies that come back empty is off, because BookKeeper's metadata"
                            + " store does not show the age of cookies, as with etcd: never start an empty bookie under its old id");
        }
        if (settings.cluster().enabled()) {
            checkCluster(settings.cluster(), clock.instant(), warnings);
            warnAboutAddress(settings.cluster().bindAddress(), conf, warnings);
        }
        // The broker's heap is not that of this process. These are the defaults of the Helm chart and of Pulsar.
        String small = budget(settings, 256L << 20);
        String large = budget(settings, 2L << 30);
        return describe(settings, conf, small.equals(large) ? small : small + "(-Xmx256m)," + large + "(-Xmx2g)");
    }

    private static String bookKeeperUri(ServiceConfiguration conf) {
        return conf.getProperties().getProperty("bookkeeper_metadataServiceUri", conf.getBookkeeperMetadataStoreUrl());
    }

    private static void checkCluster(ClusterSettings cluster, Instant now, Consumer<String> warnings) {
        try {
            ClusterPreflight.checkBeforeRestart(cluster, now, warning -> warnings.accept(withBrokerNames(warning)));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalStateException(
                    withBrokerNames(
                            "The plug-in would start, but its cluster needs a correction: " + wrong.getMessage()),
                    wrong);
        }
    }

    private static void warnAboutAddress(String address, ServiceConfiguration conf, Consumer<String> warnings) {
        String setting = "ackRecoveryClusterBindAddress=" + address;
        if (address.contains(":")) {
            warnings.accept(setting + " needs IPv6, which Pulsar's start script can turn off:"
                    + " make sure that PULSAR_EXTRA_OPTS has -Djava.net.preferIPv4Stack=false");
        }
        if (LOOPBACK.matcher(address).matches()
                && !LOOPBACK.matcher(String.valueOf(conf.getAdvertisedAddress()))
                        .matches()) {
            warnings.accept(setting + " lets no broker of another host join: set this host's address");
        }
    }

    private static String withBrokerNames(String message) {
        return CLUSTER_KEY.matcher(message).replaceAll(key -> SettingsBinder.camelCase(key.group()));
    }

    private static String budget(BrokerSettings settings, long maxHeap) {
        return Math.max(1, Math.round(BudgetSize.of(settings.config(), maxHeap).total() / (double) (1 << 20))) + "MiB";
    }

    static String describe(BrokerSettings settings, ServiceConfiguration conf) {
        return describe(settings, conf, budget(settings, Runtime.getRuntime().maxMemory()));
    }

    private static String describe(BrokerSettings settings, ServiceConfiguration conf, String budget) {
        List<Provider> providers = Stream.of(Provider.values())
                .filter(provider -> provider.isActive(conf))
                .toList();
        List<String> fixed = Stream.of(Guard.values())
                .filter(Guard::isFixedInPulsar)
                .map(Guard::toString)
                .toList();
        boolean hasStores = providers.contains(Provider.SUBSCRIPTIONS);
        return "maxPermits=" + settings.recovery().supervisor().maxPermits()
                + " skipLostData=" + settings.recovery().skipLostData()
                + " replayBytes=" + budget
                + " cluster="
                + (settings.cluster().enabled()
                        ? settings.cluster().bindAddress() + ":"
                                + settings.cluster().port()
                        : "off")
                + " recovers="
                + list(providers.stream().map(provider -> provider.name().toLowerCase(Locale.ROOT)))
                + " replayOnly=" + settings.replayOnly()
                + " guards="
                + list(settings.guards().active().stream()
                        .filter(guard -> guard.hasProviders(conf))
                        .map(Guard::toString))
                + " checkpoints=" + list(hasStores ? kinds(settings.checkpoints()) : Stream.empty())
                + " keepIdleLogsClosed=" + (hasStores && settings.keepIdleLogsClosed())
                + (fixed.isEmpty() ? "" : " fixedInPulsar=" + String.join(",", fixed));
    }

    private static Stream<String> kinds(CheckpointSettings settings) {
        return Stream.of(settings.forSize() ? "for-size" : "", settings.afterSeek() ? "after-seek" : "")
                .filter(kind -> settings.enabled() && !kind.isEmpty());
    }

    private static String list(Stream<String> names) {
        return names.reduce((first, next) -> first + "," + next).orElse("none");
    }
}
