package io.ackrecovery.it.support;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides tests with a {@link BrokerCluster} that they share, and closes it after the last test. Tests must use their own topics, and only
 * brokers with the plug-in: what a test leaves behind can hang a stock broker.
 */
public final class SharedCluster implements ParameterResolver {

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == BrokerCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(Namespace.create(SharedCluster.class))
                .getOrComputeIfAbsent(BrokerCluster.class, type -> start(), BrokerCluster.class);
    }

    private static BrokerCluster start() {
        try {
            return new BrokerCluster();
        } catch (Exception failed) {
            throw new ParameterResolutionException("cannot start the shared cluster", failed);
        }
    }
}
