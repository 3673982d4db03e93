package io.ackrecovery.operations.survey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.junit.jupiter.api.Test;

class ClientLimitsTest {
    private static final Duration SHORT = Duration.ofMillis(1);

    @Test
    void anUnansweredReadNamesTheLimitAndItsPath() {
        MetadataStoreExtended silent = (MetadataStoreExtended) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataStoreExtended.class},
                (proxy, method, arguments) -> new CompletableFuture<>());

        assertThatThrownBy(ClientLimits.withTimeout(silent, SHORT).getChildren("/ledgers/00")::join)
                .hasMessageContaining("-Djute.maxbuffer=")
                .hasMessageEndingWith("Path: /ledgers/00");
    }

    @Test
    void anUnansweredSearchNamesTheLimit() {
        assertThatThrownBy(ClientLimits.withTimeout(new CompletableFuture<>(), SHORT, "Paths: some")::join)
                .hasMessageContaining("-Djute.maxbuffer=")
                .hasMessageEndingWith("Paths: some");
    }

    @Test
    void zooKeeperHasAtLeastTheTimeThatABrokerGivesIt() {
        assertThat(ClientLimits.zooKeeperTimeout(SHORT)).hasSeconds(30);
        assertThat(ClientLimits.zooKeeperTimeout(Duration.ofMinutes(2))).hasMinutes(2);
    }
}
