package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.ActiveMetric;
import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.supervisor.policy.Causes;
import io.opentelemetry.api.metrics.Meter;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BrokerSupervision} of each broker in this JVM, which the providers of the broker share. Starts with the servlet or
 * the first log, and ends when the broker has closed. Brokers have no shutdown hook for plug-ins, so the broker's state is polled every
 * {@code ack-recovery.broker.watch-interval}.
 */
public final class BrokerSupervisions {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerSupervisions.class);

    private static final Map<PulsarService, BrokerSupervision> BROKERS = new ConcurrentHashMap<>();

    private static final Map<PulsarService, Set<Guard>> GUARDS = Collections.synchronizedMap(new WeakHashMap<>());

    /** Outlasts restarts. Not weak, because a load refers to its broker. */
    private static final Map<PulsarService, BrokerServices> SERVICES = new ConcurrentHashMap<>();

    /** Brokers that have the {@link ActiveMetric}. */
    private static final Set<PulsarService> MEASURED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static volatile Function<InstantSource, Operations> operations;

    private BrokerSupervisions() {}

    /** Sets what each supervision offers to operators. Must precede the first start. */
    public static void offer(Function<InstantSource, Operations> tools) {
        operations = tools;
    }

    /** Also starts with an invalid setting: see {@link UsableSettings}. */
    public static BrokerSupervision of(PulsarService broker) {
        return BROKERS.computeIfAbsent(broker, BrokerSupervisions::start);
    }

    /** Does not start the supervision, which takes too long for the constructor of a topic. */
    public static Set<Guard> guards(PulsarService broker) {
        return GUARDS.computeIfAbsent(
                broker,
                first -> UsableSettings.read(broker.getConfiguration(), warning -> {})
                        .settings()
                        .guards()
                        .active());
    }

    /**
     * For a broker that is starting.
     *
     * @throws IllegalArgumentException naming the key, if a setting is invalid
     */
    public static BrokerSettings settings(ServiceConfiguration conf) {
        try {
            return BrokerSettings.read(conf, warning -> {});
        } catch (IllegalArgumentException invalid) {
            // Pulsar logs it only as the last cause of a long stack trace.
            LOG.error("Invalid setting, so this broker does not start: {}", invalid.getMessage());
            throw invalid;
        }
    }

    private static BrokerSupervision start(PulsarService broker) {
        if (broker.getState() == PulsarService.State.Closed) {
            throw new IllegalStateException("The broker is closed");
        }
        measure(broker);
        UsableSettings usable =
                UsableSettings.read(broker.getConfiguration(), warning -> LOG.warn("Check this setting: {}", warning));
        usable.errors()
                .forEach(error ->
                        LOG.error("Invalid setting, so this broker joins no cluster of Ack Recovery: {}", error));
        BrokerSettings settings = usable.settings();
        GUARDS.putIfAbsent(broker, settings.guards().active());
        BrokerServices services = SERVICES.computeIfAbsent(broker, first -> {
            BrokerServices started = new BrokerServices(settings, broker);
            started.threads.every(settings.watchInterval(), () -> followState(broker, started));
            return started;
        });
        BrokerSupervision supervision = new BrokerSupervision(settings, broker, operations, services);
        supervision.whenEnded().thenRun(() -> onEnded(broker, supervision));
        return supervision;
    }

    private static void followState(PulsarService broker, BrokerServices services) {
        PulsarService.State state = broker.getState();
        if (state == PulsarService.State.Closing) {
            Optional.ofNullable(BROKERS.get(broker)).ifPresent(BrokerSupervision::leave);
        } else if (state == PulsarService.State.Closed && SERVICES.remove(broker, services)) {
            // Waits for a start that is under way.
            BrokerSupervision last = BROKERS.remove(broker);
            if (last == null) {
                services.close();
            } else {
                last.whenEnded().thenRunAsync(services::close, services.threads);
                last.end();
            }
        }
    }

    /** Precedes the start, which may fail, and outlasts restarts. */
    private static void measure(PulsarService broker) {
        if (MEASURED.add(broker)) {
            PrometheusText prometheus = new PrometheusText();
            BooleanSupplier isActive = () -> BROKERS.containsKey(broker);
            for (Meter meter :
                    List.of(prometheus.meter(), broker.getOpenTelemetry().getMeter())) {
                ActiveMetric.register(meter, isActive);
                BuildInfo.CURRENT.register(meter);
            }
            broker.addPrometheusRawMetricsProvider(new BrokerMetrics(prometheus));
        }
    }

    /** Only a fatal error ends the actor system while its broker is open. The next load would also start a new one. */
    private static void onEnded(PulsarService broker, BrokerSupervision supervision) {
        if (!BROKERS.remove(broker, supervision)) {
            return;
        }
        LOG.error("Ack Recovery's actor system has ended after a fatal error; restarting it");
        CompletableFuture.delayedExecutor(supervision.restartDelay().toMillis(), TimeUnit.MILLISECONDS, Stages.BLOCKING)
                .execute(() -> restart(broker));
    }

    private static void restart(PulsarService broker) {
        if (broker.getState() == PulsarService.State.Closed) {
            return;
        }
        Stages.call(() -> CompletableFuture.completedFuture(of(broker))).exceptionally(failed -> {
            LOG.error(
                    "Ack Recovery's actor system could not be restarted; retrying when the next log is loaded: {}",
                    Causes.text(failed));
            return null;
        });
    }
}
