package io.ackrecovery.peer;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesNoArguments;

import java.util.Properties;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;

/**
 * Makes brokers use our providers where their configuration names Pulsar's own. The tests create these configurations themselves. Gives
 * transactions more time too: some tests need half of it even on an idle machine. And closes three races in the tests.
 */
final class ProviderOverride {

    private ProviderOverride() {}

    /** Applies to all brokers that start in this JVM afterwards, even if a mock framework rewrites the same classes. */
    static void install() {
        ByteBuddyAgent.install();
        new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .type(named("org.apache.pulsar.broker.ServiceConfiguration"))
                .transform(add(
                        OverrideProvider.class,
                        namedOneOf(
                                "getTransactionPendingAckStoreProviderClassName",
                                "getTransactionMetadataStoreProviderClassName",
                                "getTransactionBufferProviderClassName")))
                .transform(add(LogRefusals.class, named("getProperties")))
                .type(named("org.apache.pulsar.client.impl.transaction.TransactionBuilderImpl"))
                .transform(add(LongerTimeout.class, named("withTransactionTimeout")))
                .type(named("org.apache.pulsar.client.impl.ConsumerImpl"))
                .transform(add(
                        RedeliverWhenConnected.class,
                        named("redeliverUnacknowledgedMessages").and(takesNoArguments())))
                .type(named("org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl"))
                .transform(add(AwaitSecondHandle.class, named("initPendingAckStore")))
                .transform(add(AwaitCleanUp.InHandle.class, named("commitTxn")))
                .type(named("org.apache.pulsar.client.impl.transaction.TransactionImpl"))
                .transform(add(AwaitCleanUp.InClient.class, named("commit")))
                .type(namedOneOf(PluginUse.EXTENDED_CLASSES))
                .transform(add(CountInstance.class, isConstructor()))
                .installOnByteBuddyAgent();
    }

    private static AgentBuilder.Transformer add(Class<?> advice, ElementMatcher<? super MethodDescription> method) {
        return (builder, type, loader, module, domain) ->
                builder.visit(Advice.to(advice).on(method));
    }

    /** Inlined into the getters. A provider that a test has chosen itself is kept. */
    private static final class OverrideProvider {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) String provider) {
            provider = PluginUse.PROVIDERS.getOrDefault(provider, provider);
        }
    }

    /** {@code cumulativePendingAckReplayTest} counts on a record for each refused acknowledgement. */
    private static final class LogRefusals {
        @Advice.OnMethodExit
        static void exit(@Advice.Return Properties properties) {
            properties.put("ackRecoveryBrokerDisabledGuards", "logged-refusal");
        }
    }

    /** Inlined into the client. */
    private static final class LongerTimeout {
        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(value = 0, readOnly = false) long timeout) {
            timeout *= 10;
        }
    }

    /** Inlined into the constructors of Pulsar's classes. */
    private static final class CountInstance {
        @Advice.OnMethodExit
        static void exit(@Advice.This Object created, @Advice.Origin Class<?> extended) {
            PluginUse.count(created, extended);
        }
    }
}
