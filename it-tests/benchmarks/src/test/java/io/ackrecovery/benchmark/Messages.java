package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Fills topics faster than a producer could. Blocking. */
final class Messages {

    private static final int PAYLOAD_BYTES = 20;

    private Messages() {}

    static List<Position> publish(PersistentTopic topic, int count) throws Exception {
        ByteBuf message = TopicWriter.message(null, PAYLOAD_BYTES);
        byte[] bytes = ByteBufUtil.getBytes(message);
        message.release();
        List<Position> entries = new ArrayList<>(SubscriptionLogs.addAll(
                topic.getManagedLedger(), Stream.generate(() -> bytes).limit(count - 1)));

        // Consumers read only as far as the transaction buffer has seen.
        entries.add(new TopicWriter(topic).send(null).get(1, TimeUnit.MINUTES));
        return entries;
    }
}
