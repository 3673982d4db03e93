package io.ackrecovery.faults;

import static io.ackrecovery.faults.PulsarCluster.RECOVERY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.apache.pulsar.client.api.PulsarClientException;
import org.junit.jupiter.api.Test;

class FaultRunTest {

    /** What the client throws after its timeout if a broker that is still starting has closed its last connection. */
    private static final PulsarClientException STARTING = new PulsarClientException("Connection already closed");

    @Test
    void aRequestIsRepeatedUntilTheBrokerHasStartedAndLoadedTheTopic() throws Exception {
        assertThat(subscribe(RECOVERY, STARTING, new PulsarClientException.TimeoutException("loading")))
                .isEqualTo("consumer");
    }

    @Test
    void aRefusalIsNotRepeated() {
        PulsarClientException refusal = new PulsarClientException.NotAllowedException("recovery has stopped");
        assertThatThrownBy(() -> subscribe(RECOVERY, refusal)).isSameAs(refusal);
    }

    @Test
    void aRequestIsNotRepeatedAfterTheLimit() {
        assertThatThrownBy(() -> subscribe(Duration.ZERO, STARTING)).isSameAs(STARTING);
    }

    private static String subscribe(Duration limit, PulsarClientException... errors) throws Exception {
        Iterator<PulsarClientException> remaining = List.of(errors).iterator();
        return FaultRun.repeat("in-0/single", limit, () -> {
            if (remaining.hasNext()) {
                throw remaining.next();
            }
            return "consumer";
        });
    }
}
