package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.function.Failable;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.PulsarService;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests a {@link RunningBroker} with the plug-in and its API, and a topic in a namespace of their own. The broker runs
 * on, also for the next class, until a test starts another one. After each test, its namespace is unloaded and its
 * interceptions end. A test fails if it leaves a changed setting, a replaced provider, or a topic elsewhere.
 */
public final class SharedBroker implements ParameterResolver, AfterEachCallback {

    /** Marks the parameter for the topic's name. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.PARAMETER)
    public @interface Own {}

    private record Part(Field field, Object owner, Object value) {}

    private static final String NAMESPACES = "public/test-";

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static String settings;
    private static final List<Part> PARTS = new ArrayList<>();
    private static int tests;

    /** Null between tests. */
    private static String namespace;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Failable.run(SharedBroker::stop)));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == RunningBroker.class || parameter.isAnnotated(Own.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (namespace == null) {
            Failable.run(SharedBroker::beginTest);
        }
        return parameter.isAnnotated(Own.class) ? "persistent://" + namespace + "/topic" : broker;
    }

    private static void beginTest() throws Exception {
        if (broker == null) {
            start();
        }
        String own = NAMESPACES + ++tests;
        broker.broker().getAdminClient().namespaces().createNamespace(own, Set.of("it"));
        namespace = own;
    }

    private static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
        PulsarService service = broker.broker();
        settings = service.getConfiguration().toString();
        for (Object owner : List.of(
                service, service.getDefaultManagedLedgerFactory(), service.getTransactionMetadataStoreService())) {
            for (Field field : FieldUtils.getAllFields(owner.getClass())) {
                if (field.getType().isInterface() && FieldUtils.readField(field, owner, true) != null) {
                    PARTS.add(new Part(field, owner, field.get(owner)));
                }
            }
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        if (namespace == null) {
            return;
        }
        boolean isClean = false;
        try {
            endTest();
            isClean = context.getExecutionException().isEmpty();
        } finally {
            namespace = null;
            if (!isClean) {
                stop();
            }
        }
    }

    private static void endTest() throws Exception {
        PulsarService service = broker.broker();
        for (Part part : PARTS) {
            Object now = part.field().get(part.owner());
            if (now != part.value()) {
                assertThat(now != null && Proxy.isProxyClass(now.getClass()))
                        .withFailMessage("The test has replaced %s of the shared broker", part.field())
                        .isTrue();
                part.field().set(part.owner(), part.value());
            }
        }
        assertThat(service.getConfiguration())
                .as("the shared broker's settings")
                .hasToString(settings);
        broker.closeClient();
        service.getAdminClient().namespaces().unloadAsync(namespace).get(1, TimeUnit.MINUTES);
        assertThat(service.getBrokerService().getTopics().keySet())
                .as("topics that the test has left in the shared broker")
                .allMatch(topic -> topic.contains("://pulsar/") || topic.contains("://" + NAMESPACES));
    }

    /** Tests that start a broker look at all threads and log lines of this JVM. */
    static void stop() throws Exception {
        RunningBroker running = broker;
        if (running != null) {
            broker = null;
            PARTS.clear();
            try {
                running.close();
            } finally {
                cluster.close();
            }
        }
    }
}
