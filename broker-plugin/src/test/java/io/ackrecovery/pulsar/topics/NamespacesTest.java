package io.ackrecovery.pulsar.topics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespacesTest {

    @ParameterizedTest
    @CsvSource({"public/default, true", "public/global/default, true", "public/east/default, false"})
    void policiesDecideUnlessTheNameHasItsPulsarCluster(String namespace, boolean decide) {
        assertThat(Namespaces.isPlacedByPolicies(namespace)).isEqualTo(decide);
    }
}
