package io.ackrecovery.pulsar.guard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.pulsar.broker.PulsarService;

/** The defects that this release of Pulsar has corrected. All providers read this, so it refers to no guard. */
final class FixedInPulsar {

    static final boolean SKIPPED_TOPIC = skipsOnlyDeletedTopics();

    private FixedInPulsar() {}

    /**
     * Pulsar's correction changes no member, only the exception of a lookup after which a topic is skipped. The class
     * file names that exception. In doubt, the guard stays on.
     */
    private static boolean skipsOnlyDeletedTopics() {
        try (InputStream handler =
                PulsarService.class.getResourceAsStream("transaction/buffer/impl/TransactionBufferHandlerImpl.class")) {
            String names = handler == null ? "" : new String(handler.readAllBytes(), StandardCharsets.ISO_8859_1);
            return names.contains("$TopicDoesNotExistException") && !names.contains("$BrokerMetadataException");
        } catch (IOException unreadable) {
            return false;
        }
    }
}
