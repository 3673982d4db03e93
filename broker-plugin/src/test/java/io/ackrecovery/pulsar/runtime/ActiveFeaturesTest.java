package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.pulsar.compat.Provider;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ActiveFeaturesTest {

    private final ServiceConfiguration conf = new ServiceConfiguration();

    @BeforeEach
    void superviseSubscriptions() {
        conf.setTransactionPendingAckStoreProviderClassName(Provider.SUBSCRIPTIONS.ownClass());
    }

    @Test
    void namesTheGuardsOfTheConfiguredProvidersExceptDisabledOnes() {
        assertThat(with("ackRecoveryBrokerDisabledGuards", "Late-Ack , ended-holder,"))
                .contains(
                        " recovers=subscriptions ",
                        " guards=abort-deadlock,repeated-end,logged-refusal,commit-behind-cursor ",
                        " checkpoints=for-size,after-seek,open-acks ");
    }

    @Test
    void replayOnlyOverridesTheOtherSettings() {
        assertThat(with("ackRecoveryBrokerKeepIdleLogsClosed", "true")).endsWith("keepIdleLogsClosed=true");
        assertThat(with("ackRecoveryBrokerReplayOnly", "true"))
                .endsWith("replayOnly=true guards=none checkpoints=none keepIdleLogsClosed=false");
    }

    @Test
    void anUnknownGuardIsAnError() {
        assertThatThrownBy(() -> with("ackRecoveryBrokerDisabledGuards", "late-acks"))
                .hasMessageContainingAll("ackRecoveryBrokerDisabledGuards", "'late-acks'", "late-ack,");
    }

    private String with(String key, String value) {
        conf.getProperties().setProperty(key, value);
        return new ActiveFeatures().apply(conf, warning -> {});
    }
}
