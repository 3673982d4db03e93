package io.ackrecovery.it.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides tests with a {@link BrokerCluster} that they share, and closes it after the last test. Tests must use their own topics. What
 * they leave behind can hang a stock broker, so Pulsar's own stores need {@link ForStock}.
 */
public final class SharedCluster implements ParameterResolver {

    /**
     * Selects a second cluster, in which a stock broker can load the default namespace. A broker loads all topics of a
     * namespace that it takes over, so damaged or many logs need a namespace of their own.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.PARAMETER)
    public @interface ForStock {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == BrokerCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(Namespace.create(SharedCluster.class))
                .getOrComputeIfAbsent(parameter.isAnnotated(ForStock.class), forStock -> start(), BrokerCluster.class);
    }

    private static BrokerCluster start() {
        try {
            return new BrokerCluster();
        } catch (Exception failed) {
            throw new ParameterResolutionException("cannot start the shared cluster", failed);
        }
    }
}
