package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.SecuredBrokers;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator with one address sees and controls the recoveries of all brokers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class AnyBrokerIT {

    @Test
    void eachBrokerAnswersForTheOther(@TempDir Path folder) throws Exception {
        try (SecuredBrokers brokers = new SecuredBrokers(folder, 1, conf -> {})) {
            brokers.second().writeDamagedLog(SecuredBrokers.SECOND + "far");
            assertThat(brokers.get(
                                    brokers.first().broker(),
                                    Roles.READER,
                                    "brokers/" + brokers.second().broker().getBrokerId() + "/recoveries")
                            .body())
                    .contains("second/far");
            new OperatorShell(folder, brokers.clientConf(Roles.ADMIN)).paste("pulsar-admin ack-recovery list");
        }
    }
}
