package io.ackrecovery.differential;

import io.ackrecovery.differential.TopicAnswer.Sent;
import io.ackrecovery.differential.TopicOperation.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pulsar.client.api.transaction.TxnID;

/** The messages of one step, which a producer sends until each has an answer. Blocking. */
final class Pipeline {

    private final List<Message> messages;
    private final Map<Integer, TxnID> transactions;
    private final List<Integer> answered = new ArrayList<>();
    private Messages written = Messages.NONE;
    private Messages repeated = Messages.NONE;
    private Messages refused = Messages.NONE;

    Pipeline(List<Message> messages, Map<Integer, TxnID> transactions) {
        this.messages = messages;
        this.transactions = transactions;
    }

    /**
     * Sends those without an answer. It waits for earlier answers only where Pulsar itself would race: an ordinary
     * message can overtake a queued one, and a refusal by the low-water mark can overtake receipts.
     */
    Sent send(WireProducer producer, TopicInternals topic) throws Exception {
        boolean queued = false;
        for (Message message : messages.stream()
                .filter(any -> !answered.contains(any.number()))
                .toList()) {
            Optional<TxnID> transaction = Optional.ofNullable(transactions.get(message.transaction()));
            if (transaction.isPresent() ? topic.isBelowLowWaterMark(transaction.get()) : queued) {
                producer.flush(this::onReceipt);
                queued = false;
            }
            queued |= transaction.isPresent() && !topic.isReady();
            producer.add(message.number(), transaction);
            Messages number = Messages.of(message.number());
            repeated = repeated.plus(written.within(number));
            written = written.plus(number);
        }
        producer.flush(this::onReceipt);
        return new Sent(List.copyOf(answered), refused, repeated);
    }

    List<Message> confirmed() {
        return messages.stream()
                .filter(message -> !refused.intersects(Messages.of(message.number())))
                .toList();
    }

    private void onReceipt(WireProducer.Receipt receipt) {
        answered.add(receipt.message());
        if (!receipt.stored()) {
            refused = refused.plus(Messages.of(receipt.message()));
        }
    }
}
