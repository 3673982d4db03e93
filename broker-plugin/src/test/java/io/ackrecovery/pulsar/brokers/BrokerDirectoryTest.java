package io.ackrecovery.pulsar.brokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.admin.recoveries.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // MetadataStore.close() declares Exception.
class BrokerDirectoryTest {

    @Test
    void neverLeadsFromTlsToAPortWithoutIt() throws Exception {
        try (MetadataStore store = MetadataStoreFactory.create(
                "memory:local", MetadataStoreConfig.builder().build())) {
            register(store, "both", "{\"webServiceUrl\": \"http://a\", \"webServiceUrlTls\": \"https://a\"}");
            register(store, "plain", "{\"webServiceUrl\": \"http://b\"}");
            BrokerDirectory directory = new BrokerDirectory(store);

            assertThat(directory.webUrl("both", false).join()).isEqualTo("http://a");
            assertThat(directory.webUrl("both", true).join()).isEqualTo("https://a");
            assertThatThrownBy(() -> directory.webUrl("plain", true).join()).hasCauseInstanceOf(Refusal.class);
        }
    }

    private static void register(MetadataStore store, String id, String urls) {
        store.put("/loadbalance/brokers/" + id, urls.getBytes(StandardCharsets.UTF_8), Optional.empty())
                .join();
    }
}
