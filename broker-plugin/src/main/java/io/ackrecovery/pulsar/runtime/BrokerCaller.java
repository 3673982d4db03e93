package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.servlet.http.HttpServletRequest;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.authentication.AuthenticationDataSource;
import org.apache.pulsar.broker.authentication.AuthenticationParameters;
import org.apache.pulsar.broker.authorization.AuthorizationService;
import org.apache.pulsar.broker.web.AuthenticationFilter;

/**
 * A client of the broker's web port, which has authenticated it. The rules are those of Pulsar's own admin API, also for requests that
 * Pulsar's proxy forwards: a command needs a superuser if authorization is enabled.
 */
record BrokerCaller(PulsarService broker, String address, boolean usesTls, AuthenticationParameters authentication)
        implements Caller {

    static BrokerCaller of(PulsarService broker, HttpServletRequest request) {
        return new BrokerCaller(
                broker,
                request.getRemoteAddr() + ":" + request.getRemotePort(),
                request.isSecure(),
                AuthenticationParameters.builder()
                        .clientRole((String) request.getAttribute(AuthenticationFilter.AuthenticatedRoleAttributeName))
                        .clientAuthenticationDataSource((AuthenticationDataSource)
                                request.getAttribute(AuthenticationFilter.AuthenticatedDataAttributeName))
                        .originalPrincipal(request.getHeader("X-Original-Principal"))
                        .build());
    }

    @Override
    public String name() {
        String role = authentication.getClientRole();
        if (role == null) {
            return address;
        }
        String principal = authentication.getOriginalPrincipal();
        return (principal == null ? role : principal + " via " + role) + " at " + address;
    }

    @Override
    public CompletionStage<Void> require(Need need) {
        ServiceConfiguration conf = broker.getConfiguration();
        if (!conf.isAuthenticationEnabled()) {
            return CompletableFuture.completedStage(null);
        }
        AuthorizationService authorization = broker.getBrokerService().getAuthorizationService();
        String role = authentication.getClientRole();
        if (role == null
                || !authorization.isValidOriginalPrincipal(
                        role,
                        authentication.getOriginalPrincipal(),
                        authentication.getClientAuthenticationDataSource())) {
            return CompletableFuture.failedStage(new Refusal(401, "the client is not authenticated"));
        }
        if (need != Need.COMMAND || !conf.isAuthorizationEnabled()) {
            return CompletableFuture.completedStage(null);
        }
        return authorization.isSuperUser(authentication).thenAccept(allowed -> {
            if (!allowed) {
                throw new Refusal(403, "this command needs a superuser of the Pulsar cluster");
            }
        });
    }
}
