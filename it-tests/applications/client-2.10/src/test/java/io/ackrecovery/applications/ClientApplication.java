package io.ackrecovery.applications;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pulsar.client.api.BatchReceivePolicy;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Messages;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a result for each message and acknowledges it, a few per transaction, with the plain Java client. */
public final class ClientApplication {
    private static final Logger LOG = LoggerFactory.getLogger(ClientApplication.class);

    private static final int TRANSACTION_SECONDS = 30;

    /** Keeps a transaction open most of the time, so that faults hit one. */
    private static final int WORK_MILLIS = 120;

    private final String run = UUID.randomUUID().toString();
    private final PulsarClient client;
    private final Consumer<String> consumer;
    private final Producer<String> producer;
    private long results;

    private ClientApplication(PulsarClient client, String input, String output) throws PulsarClientException {
        this.client = client;
        consumer = client.newConsumer(Schema.STRING)
                .topic(input)
                .subscriptionName("application")
                .subscriptionType(SubscriptionType.Shared)
                .enableBatchIndexAcknowledgment(true)
                .batchReceivePolicy(BatchReceivePolicy.builder()
                        .maxNumMessages(3)
                        .timeout(200, TimeUnit.MILLISECONDS)
                        .build())
                .negativeAckRedeliveryDelay(1, TimeUnit.SECONDS)
                .subscribe();
        producer = client.newProducer(Schema.STRING)
                .topic(output)
                .sendTimeout(0, TimeUnit.SECONDS)
                .create();
    }

    /** Takes the service URL, the input topic and the output topic. Runs until it is killed. */
    public static void main(String[] arguments) throws Exception {
        try (PulsarClient client = PulsarClient.builder()
                .serviceUrl(arguments[0])
                .enableTransaction(true)
                .build()) {
            ClientApplication application = new ClientApplication(client, arguments[1], arguments[2]);
            while (true) {
                application.process(application.consumer.batchReceive());
            }
        }
    }

    private void process(Messages<String> messages) throws InterruptedException, PulsarClientException {
        if (messages.size() == 0) {
            return;
        }
        Transaction transaction = null;
        try {
            transaction = await(client.newTransaction()
                    .withTransactionTimeout(TRANSACTION_SECONDS, TimeUnit.SECONDS)
                    .build());
            List<CompletableFuture<?>> requests = new ArrayList<>();
            for (Message<String> message : messages) {
                LOG.info("Processing {} in {}", message.getMessageId(), transaction.getTxnID());
                TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
                requests.add(producer.newMessage(transaction)
                        .value(message.getMessageId() + " " + run + " " + results++)
                        .sendAsync());
                requests.add(consumer.acknowledgeAsync(message.getMessageId(), transaction));
            }
            await(CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)));
            await(transaction.commit());
            LOG.info("Committed {}", transaction.getTxnID());
        } catch (ExecutionException | TimeoutException failed) {
            LOG.warn("Transaction {} failed: {}", transaction == null ? "" : transaction.getTxnID(), failed.toString());
            if (transaction != null) {
                // If this fails too, the transaction has been committed or times out.
                transaction.abort();
            }
            consumer.negativeAcknowledge(messages);
        }
    }

    private static <T> T await(CompletableFuture<T> request)
            throws InterruptedException, ExecutionException, TimeoutException {
        return request.get(TRANSACTION_SECONDS, TimeUnit.SECONDS);
    }
}
