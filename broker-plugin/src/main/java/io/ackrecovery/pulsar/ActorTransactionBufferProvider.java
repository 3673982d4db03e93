package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Feature;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;

/**
 * The class to set as {@code transactionBufferProviderClassName} in broker.conf. Its transaction buffers are Pulsar's own, except that their
 * recovery is supervised.
 */
public final class ActorTransactionBufferProvider implements TransactionBufferProvider {

    private static final String DEFAULT_SINCE_5_0 =
            "org.apache.pulsar.broker.transaction.buffer.impl.DispatchingTransactionBufferProvider";

    private final TransactionBufferProvider plugin = PluginClasses.create(
            Feature.BUFFER_RECOVERY,
            TransactionBufferProvider.class,
            PluginClasses.BUFFERS,
            PluginClasses.newInstance(
                    TransactionBufferProvider.class, DEFAULT_SINCE_5_0, TopicTransactionBufferProvider::new));

    @Override
    public TransactionBuffer newTransactionBuffer(Topic topic) {
        return plugin.newTransactionBuffer(topic);
    }
}
