package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.pulsar.broker.BookKeeperClientFactory;
import org.apache.pulsar.broker.PulsarService;
import org.junit.jupiter.api.Test;

class BrokerServicesTest {

    @Test
    void theBatchClientHasOneIoThreadThatDoesNotSpin() {
        ClientConfiguration client =
                new ClientConfiguration().setBusyWaitEnabled(true).setNumIOThreads(16);
        BookKeeperClientFactory factory = mock(BookKeeperClientFactory.class);
        when(factory.create(any(), any(), any(), any(), any())).thenAnswer(call -> {
            // As Pulsar does, after it has applied the broker's settings.
            call.<Map<String, Object>>getArgument(4).forEach(client::setProperty);
            return CompletableFuture.completedFuture(null);
        });
        PulsarService broker = mock(PulsarService.class);
        when(broker.getBookKeeperClientFactory()).thenReturn(factory);

        BrokerServices.newClient(broker, Map.of()).join();

        assertThat(client.isBusyWaitEnabled()).isFalse();
        assertThat(client.getNumIOThreads()).isOne();
    }
}
