package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.runtime.AccessSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.servlet.http.HttpServletRequest;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.authentication.AuthenticationDataSource;
import org.apache.pulsar.broker.authentication.AuthenticationParameters;
import org.apache.pulsar.broker.authorization.AuthorizationService;
import org.apache.pulsar.broker.web.AuthenticationFilter;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.NamespaceOperation;
import org.apache.pulsar.common.policies.data.TopicOperation;

/**
 * A client of the broker's web port, which has authenticated it. The rules are those of Pulsar's own admin API, also for requests that
 * Pulsar's proxy forwards: a command needs a superuser if authorization is enabled.
 * A role can then read the topics whose statistics Pulsar shows it; all else needs a superuser or a monitoring role.
 */
record BrokerCaller(
        PulsarService broker,
        AccessSettings access,
        String address,
        boolean usesTls,
        AuthenticationParameters authentication)
        implements Caller {

    static BrokerCaller of(PulsarService broker, AccessSettings access, HttpServletRequest request) {
        return new BrokerCaller(
                broker,
                access,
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
        AuthorizationService authorization = authorization();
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

    /** As for Pulsar's own rights, both the proxy and the original principal need this one. */
    @Override
    public CompletionStage<Boolean> mayReadAll() {
        ServiceConfiguration conf = broker.getConfiguration();
        if (!conf.isAuthenticationEnabled() || !conf.isAuthorizationEnabled()) {
            return CompletableFuture.completedStage(true);
        }
        String role = authentication.getClientRole();
        return orUnavailable(() -> authorization().isProxyRole(role)
                ? readsAll(role).thenCombine(readsAll(authentication.getOriginalPrincipal()), Boolean::logicalAnd)
                : readsAll(role));
    }

    private CompletableFuture<Boolean> readsAll(String role) {
        return access.monitoringRoles().contains(role)
                ? CompletableFuture.completedFuture(true)
                : authorization().isSuperUser(role, authentication.getClientAuthenticationDataSource());
    }

    /** Asks what {@code pulsar-admin topics stats} asks. */
    @Override
    public CompletionStage<Boolean> mayReadTopic(String topic) {
        TopicName name;
        try {
            name = TopicName.get(TopicNames.fullName(topic));
        } catch (RuntimeException invalid) {
            return CompletableFuture.completedStage(false);
        }
        return inTenant(
                name.getTenant(),
                () -> authorization().allowTopicOperationAsync(name, TopicOperation.GET_STATS, authentication));
    }

    /** A namespace has no statistics, so this asks what {@code pulsar-admin topics list} asks. */
    @Override
    public CompletionStage<Boolean> mayReadNamespace(String namespace) {
        NamespaceName name;
        try {
            name = NamespaceName.get(namespace);
        } catch (RuntimeException invalid) {
            return CompletableFuture.completedStage(false);
        }
        return inTenant(
                name.getTenant(),
                () -> authorization()
                        .allowNamespaceOperationAsync(
                                name,
                                NamespaceOperation.GET_TOPICS,
                                authentication.getOriginalPrincipal(),
                                authentication.getClientRole(),
                                authentication.getClientAuthenticationDataSource()));
    }

    /** Pulsar's provider fails for a tenant that does not exist, in the same way as without its metadata store. */
    private CompletionStage<Boolean> inTenant(String tenant, Supplier<CompletableFuture<Boolean>> check) {
        if (tenant.equals(".") || tenant.equals("..")) {
            // The metadata store refuses such a path.
            return CompletableFuture.completedStage(false);
        }
        return orUnavailable(() -> broker.getPulsarResources()
                .getTenantResources()
                .getTenantAsync(tenant)
                .thenCompose(found -> found.isPresent() ? check.get() : CompletableFuture.completedFuture(false)));
    }

    private static CompletionStage<Boolean> orUnavailable(Supplier<CompletableFuture<Boolean>> check) {
        return Stages.call(check).exceptionally(failure -> {
            throw new Refusal(503, "the rights of this role cannot be checked now; try again later");
        });
    }

    private AuthorizationService authorization() {
        return broker.getBrokerService().getAuthorizationService();
    }
}
