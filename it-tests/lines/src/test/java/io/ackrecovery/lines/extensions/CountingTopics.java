package io.ackrecovery.lines.extensions;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.TopicFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Creates topics that count their messages. */
public final class CountingTopics implements TopicFactory {

    static final class CountingTopic extends PersistentTopic {
        final AtomicInteger published = new AtomicInteger();

        CountingTopic(String name, ManagedLedger ledger, BrokerService broker) {
            super(name, ledger, broker);
        }

        @Override
        public void publishMessage(ByteBuf message, PublishContext context) {
            published.incrementAndGet();
            super.publishMessage(message, context);
        }
    }

    @Override
    public <T extends Topic> T create(String name, ManagedLedger ledger, BrokerService broker, Class<T> type) {
        return type == PersistentTopic.class ? type.cast(new CountingTopic(name, ledger, broker)) : null;
    }
}
