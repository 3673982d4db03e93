package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.apache.pulsar.broker.delayed.BucketDelayedDeliveryTrackerFactory;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TableView;

/** Shows that a broker has loaded the extensions that leave no trace in a transaction, and that they work. Blocking. */
record OrdinaryJobs(RunningBroker broker) {

    private static final String NUMBERS = "persistent://public/default/numbers";
    private static final String PRICES = "persistent://public/default/prices";

    void verify() throws Exception {
        publishThroughTheProtocolHandler();
        compactByEventTime();
        HttpRequest echo = HttpRequest.newBuilder(URI.create(broker.broker().getWebServiceAddress() + "/echo/"))
                .header("Authorization", "Bearer " + Roles.token(Roles.READER))
                .POST(BodyPublishers.ofString("hello"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(echo, BodyHandlers.ofString())
                        .body())
                .isEqualTo("hello");
        assertThat(broker.broker().getAdminClient().topicPolicies().getMaxProducers(NUMBERS))
                .isEqualTo(FixedPolicies.MAX_PRODUCERS);
        assertThat(broker.broker().getBrokerService().getDelayedDeliveryTrackerFactory())
                .isInstanceOf(BucketDelayedDeliveryTrackerFactory.class);
    }

    private void publishThroughTheProtocolHandler() throws Exception {
        String port = broker.broker().getConfiguration().getProperties().getProperty("numbersPort");
        try (Consumer<Integer> consumer = broker.client().subscribe(NUMBERS);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            socket.getOutputStream().write(Schema.INT32.encode(42));
            Message<Integer> message = TransactionClient.receive(consumer, 1).get(0);
            assertThat(message.getValue()).isEqualTo(42);
            assertThat(message.getIndex()).contains(0L);
            assertThat(message.getBrokerPublishTime()).isPresent();
            assertThat(((CountingTopics.CountingTopic) broker.loaded(NUMBERS)).published)
                    .hasValue(1);
        }
    }

    private void compactByEventTime() throws Exception {
        PulsarAdmin admin = broker.broker().getAdminClient();
        broker.client().subscribe(PRICES).close();
        try (Producer<Integer> producer = broker.client().producer(PRICES)) {
            producer.newMessage().key("tea").eventTime(2).value(2).send();
            producer.newMessage().key("tea").eventTime(1).value(1).send();
            producer.newMessage().key("milk").eventTime(3).value(3).send();
        }
        Compactions.start(admin, PRICES);
        Pause.until(() -> admin.topics().compactionStatus(PRICES).status == LongRunningProcessStatus.Status.SUCCESS);
        try (TableView<Integer> view = broker.broker()
                .getClient()
                .newTableView(Schema.INT32)
                .topic(PRICES)
                .create()) {
            assertThat(view.get("tea")).isEqualTo(2);
        }
    }
}
