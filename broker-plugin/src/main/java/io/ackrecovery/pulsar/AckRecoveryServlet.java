package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.InstalledServlet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.servlet.GenericServlet;
import javax.servlet.ServletException;
import javax.servlet.ServletRequest;
import javax.servlet.ServletResponse;
import javax.servlet.http.HttpServletResponse;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.web.plugin.servlet.AdditionalServletWithPulsarService;
import org.apache.pulsar.common.configuration.PulsarConfiguration;
import org.eclipse.jetty.servlet.ServletHolder;
import org.slf4j.LoggerFactory;

/**
 * Serves the admin API and the dashboard on the broker's web port. ack-recovery.nar names this class.
 *
 * <p>The broker authenticates all clients of an additional servlet. A browser cannot send a token when it opens a page, so the dashboard's
 * files, which are public, are static resources of the broker, and only the API is part of the servlet.
 */
@SuppressWarnings("serial") // Servlets are never serialized.
public final class AckRecoveryServlet extends GenericServlet implements AdditionalServletWithPulsarService {
    private static final String PATH = "/admin/v3/ack-recovery";
    private static final String DASHBOARD = "/io/ackrecovery/admin/dashboard";
    private static final String RETRY_SECONDS = "5";
    private static final String INACTIVE =
            "{\"error\":\"Ack Recovery is not active in this broker: it is starting, or transactionCoordinatorEnabled or"
                    + " transactionPendingAckStoreProviderClassName is not set\"}";

    private PulsarService broker;

    /** Keeps the plug-in's classes loaded while the broker has no providers yet. Cleared at the close. */
    private final AtomicReference<ClassLoader> prepared = new AtomicReference<>();

    /**
     * Does not check the settings itself: a broker that fails here does not start, but does not exit either, because its shutdown waits for
     * a web server that has not been started.
     */
    @Override
    public void loadConfig(PulsarConfiguration given) {
        if (given instanceof ServiceConfiguration conf) {
            ActorPendingAckStoreProvider.checkWhenCreated(conf);
        }
    }

    @Override
    public void setPulsarService(PulsarService service) {
        broker = service;
        InstalledServlet.register(service);
        service.getWebService().addStaticResources(PATH, DASHBOARD);
        service.runWhenReadyForIncomingRequests(this::startSupervision);
        if (usesAProvider(service.getConfiguration())) {
            // The broker creates the providers seconds later, after it has started its web server on one thread.
            inBackground(() -> prepared.getAndSet(PluginClasses.prepare()));
        } else {
            service.addPrometheusRawMetricsProvider(
                    out -> out.write("# TYPE ack_recovery_active gauge\nack_recovery_active 0\n"));
        }
    }

    /** The providers learn of their broker only with the first log, which would have to wait for the actor system. */
    private void startSupervision() {
        if (broker.getTransactionPendingAckStoreProvider() instanceof ActorPendingAckStoreProvider provider) {
            inBackground(() -> provider.api(broker));
        }
    }

    private static void inBackground(Callable<?> step) {
        Thread thread = new Thread(
                () -> {
                    try {
                        step.call();
                    } catch (Exception | LinkageError failure) {
                        LoggerFactory.getLogger(AckRecoveryServlet.class)
                                .debug("Ack Recovery did not start early; the first log starts it", failure);
                    }
                },
                "ack-recovery-start");
        // Not that of the servlet's archive.
        thread.setContextClassLoader(AckRecoveryServlet.class.getClassLoader());
        thread.setDaemon(true);
        thread.start();
    }

    /** Otherwise no other code of the plug-in runs that could report it as inactive. */
    private static boolean usesAProvider(ServiceConfiguration conf) {
        return conf.isTransactionCoordinatorEnabled()
                && Stream.of(
                                conf.getTransactionPendingAckStoreProviderClassName(),
                                conf.getTransactionMetadataStoreProviderClassName(),
                                conf.getTransactionBufferProviderClassName())
                        .anyMatch(name -> name != null && name.startsWith(AckRecoveryServlet.class.getPackageName()));
    }

    @Override
    public String getBasePath() {
        return PATH + "/api";
    }

    /** Called by Pulsar 4.0.10 and later. */
    @Override
    public Object getServletInstance() {
        return this;
    }

    /** Called by Pulsar 4.0.8 and 4.0.9, whose version of Jetty has this class. */
    public ServletHolder getServletHolder() {
        return new ServletHolder(this);
    }

    @Override
    public void service(ServletRequest request, ServletResponse response) throws ServletException, IOException {
        if (broker.getTransactionPendingAckStoreProvider() instanceof ActorPendingAckStoreProvider provider) {
            provider.api(broker).service(request, response);
            return;
        }
        HttpServletResponse refusal = (HttpServletResponse) response;
        refusal.setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        refusal.setHeader("Retry-After", RETRY_SECONDS);
        refusal.setContentType("application/json");
        refusal.getOutputStream().write(INACTIVE.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        prepared.set(null);
    }
}
