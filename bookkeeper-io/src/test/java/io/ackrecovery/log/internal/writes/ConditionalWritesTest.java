package io.ackrecovery.log.internal.writes;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException.BadVersionException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.Test;

class ConditionalWritesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long ABSENT = -1;

    @Test
    void aRepeatedWriteSucceedsAndAnotherOneFails() throws Exception {
        MetadataStore store = MetadataStoreFactory.create(
                "memory:" + UUID.randomUUID(), MetadataStoreConfig.builder().build());
        try {
            ConditionalWrites.put(store, "/node", new byte[] {1}, ABSENT).get();

            assertThat(ConditionalWrites.put(store, "/node", new byte[] {1}, ABSENT))
                    .succeedsWithin(TIMEOUT);
            assertThat(ConditionalWrites.put(store, "/node", new byte[] {2}, ABSENT))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(BadVersionException.class);
        } finally {
            store.close();
        }
    }

    @Test
    void aFailedReadKeepsTheFailureOfTheWrite() {
        Exception ofWrite = new IOException("write");

        assertThat(ConditionalWrites.checked(
                        failedFuture(ofWrite), () -> failedFuture(new IOException("read")), any -> true))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCause(ofWrite);
    }
}
