package io.ackrecovery.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BuildInfoTest {

    @Test
    void prometheusGetsTheBuildAsLabels() {
        try (PrometheusText text = new PrometheusText()) {
            new BuildInfo("1.2.3", "0a1b2c3d").register(text.meter());

            assertThat(text.get())
                    .contains("ack_recovery_build{ack_recovery_commit=\"0a1b2c3d\",ack_recovery_version=\"1.2.3\"} 1");
        }
    }
}
