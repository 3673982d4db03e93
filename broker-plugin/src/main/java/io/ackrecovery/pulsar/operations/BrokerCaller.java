package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Caller.Need;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.runtime.AccessSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.servlet.http.HttpServletRequest;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.authentication.AuthenticationDataSource;
import org.apache.pulsar.broker.authentication.AuthenticationDataSubscription;
import org.apache.pulsar.broker.authentication.AuthenticationParameters;
import org.apache.pulsar.broker.authentication.AuthenticationProvider;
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
 * A proxy's credentials never count for its original principal.
 */
record BrokerCaller(
        PulsarService broker,
        AccessSettings access,
        String address,
        boolean usesTls,
        AuthenticationParameters authentication)
        implements Caller {

    /** Makes a provider judge a role by its name. Null would do that too, but not every provider expects it. */
    private static final AuthenticationDataSource NO_CREDENTIALS = new AuthenticationDataSubscription(null, null);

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
        return isSuperUser().thenAccept(allowed -> {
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
        return orUnavailable(() -> {
            CompletableFuture<Boolean> client =
                    readsAll(authentication.getClientRole(), authentication.getClientAuthenticationDataSource());
            return isProxied()
                    ? and(
                            client,
                            () -> or(
                                    readsAll(authentication.getOriginalPrincipal(), NO_CREDENTIALS), this::isSuperUser))
                    : client;
        });
    }

    private CompletableFuture<Boolean> readsAll(String role, AuthenticationDataSource credentials) {
        return access.monitoringRoles().contains(role)
                ? CompletableFuture.completedFuture(true)
                : authorization().isSuperUser(role, credentials);
    }

    private CompletableFuture<Boolean> isSuperUser() {
        return confirmed(authorization().isSuperUser(authentication), authorization()::isSuperUser);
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
        return inNamespace(name.getNamespaceObject(), () -> allows(name, TopicOperation.GET_STATS));
    }

    /** A monitoring role has no such right by itself. */
    @Override
    public CompletionStage<Boolean> mayConsume(String topic) {
        ServiceConfiguration conf = broker.getConfiguration();
        return conf.isAuthenticationEnabled() && conf.isAuthorizationEnabled()
                ? orUnavailable(() -> allows(TopicName.get(topic), TopicOperation.CONSUME))
                : CompletableFuture.completedStage(true);
    }

    private CompletableFuture<Boolean> allows(TopicName topic, TopicOperation operation) {
        return confirmed(
                authorization().allowTopicOperationAsync(topic, operation, authentication),
                (role, credentials) -> authorization().allowTopicOperationAsync(topic, operation, role, credentials));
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
        return inNamespace(
                name,
                () -> confirmed(
                        authorization()
                                .allowNamespaceOperationAsync(
                                        name,
                                        NamespaceOperation.GET_TOPICS,
                                        authentication.getOriginalPrincipal(),
                                        authentication.getClientRole(),
                                        authentication.getClientAuthenticationDataSource()),
                        (role, credentials) -> authorization()
                                .allowNamespaceOperationAsync(name, NamespaceOperation.GET_TOPICS, role, credentials)));
    }

    /**
     * Confirms Pulsar's answer for the original principal. Before 4.0.14 and 4.2.5, Pulsar judges that principal with the
     * credentials of the request, even if they are the proxy's.
     *
     * @param right the same question for one role
     */
    private CompletableFuture<Boolean> confirmed(
            CompletableFuture<Boolean> answer,
            BiFunction<String, AuthenticationDataSource, CompletableFuture<Boolean>> right) {
        return isProxied()
                ? and(
                        answer,
                        () -> or(
                                right.apply(authentication.getOriginalPrincipal(), NO_CREDENTIALS),
                                this::hasTokenOfPrincipal))
                : answer;
    }

    /** A proxy that authenticates with its certificate passes its client's token on, whose further roles count. */
    private CompletableFuture<Boolean> hasTokenOfPrincipal() {
        AuthenticationDataSource credentials = authentication.getClientAuthenticationDataSource();
        AuthenticationProvider tokens =
                broker.getBrokerService().getAuthenticationService().getAuthenticationProvider("token");
        if (tokens == null || credentials == null || credentials.getHttpHeader("Authorization") == null) {
            return CompletableFuture.completedFuture(false);
        }
        return Stages.call(() -> tokens.authenticateAsync(credentials))
                .handle((role, invalid) -> authentication.getOriginalPrincipal().equals(role));
    }

    private boolean isProxied() {
        return authorization().isProxyRole(authentication.getClientRole());
    }

    private CompletionStage<Boolean> inNamespace(NamespaceName namespace, Supplier<CompletableFuture<Boolean>> check) {
        if (namespace.equals(NamespaceName.SYSTEM_NAMESPACE)) {
            // It has the coordinators of all tenants, and every transactional client needs a grant in it.
            return mayReadAll();
        }
        String tenant = namespace.getTenant();
        if (tenant.equals(".") || tenant.equals("..")) {
            // The metadata store refuses such a path.
            return CompletableFuture.completedStage(false);
        }
        // Pulsar's provider fails for a tenant that does not exist, in the same way as without its metadata store.
        return orUnavailable(() -> broker.getPulsarResources()
                .getTenantResources()
                .getTenantAsync(tenant)
                .thenCompose(found -> found.isPresent() ? check.get() : CompletableFuture.completedFuture(false)));
    }

    private static CompletableFuture<Boolean> and(
            CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? second.get() : first);
    }

    private static CompletableFuture<Boolean> or(
            CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? first : second.get());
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
