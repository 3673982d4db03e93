package io.ackrecovery.lines.extensions;

import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.authentication.AuthenticationDataSource;
import org.apache.pulsar.broker.authorization.PulsarAuthorizationProvider;

/** Knows a superuser that broker.conf lacks, and answers on another thread, as a directory service would. */
public final class OnCallAuthorization extends PulsarAuthorizationProvider {

    static final String ROLE = "on-call";

    @Override
    public CompletableFuture<Boolean> isSuperUser(
            String role, AuthenticationDataSource data, ServiceConfiguration settings) {
        return super.isSuperUser(role, data, settings).thenApplyAsync(isListed -> isListed || ROLE.equals(role));
    }
}
