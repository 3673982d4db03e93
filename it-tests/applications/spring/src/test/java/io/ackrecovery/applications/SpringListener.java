package io.ackrecovery.applications;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.common.schema.SchemaType;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.pulsar.annotation.PulsarListener;
import org.springframework.pulsar.core.PulsarTemplate;
import org.springframework.pulsar.listener.AckMode;

/** A transactional listener of Spring for Apache Pulsar, which writes a result for each message. */
@SpringBootApplication(proxyBeanMethods = false)
public class SpringListener {

    /** Keeps a transaction open most of the time, so that faults hit one. */
    private static final int WORK_MILLIS = 100;

    private final String run = UUID.randomUUID().toString();
    private final AtomicLong results = new AtomicLong();
    private final PulsarTemplate<String> template;
    private final String output;

    SpringListener(PulsarTemplate<String> template, @Value("${output}") String output) {
        this.template = template;
        this.output = output;
    }

    /** Takes the service URL, the input topic and the output topic. Runs until it is killed. */
    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(SpringListener.class);
        application.setDefaultProperties(Map.of(
                "spring.pulsar.client.service-url",
                arguments[0],
                "input",
                arguments[1],
                "output",
                arguments[2],
                "spring.pulsar.transaction.enabled",
                true,
                "spring.pulsar.producer.send-timeout",
                "0s",
                "spring.main.keep-alive",
                true));
        application.run();
    }

    @PulsarListener(
            topics = "${input}",
            subscriptionName = "application",
            subscriptionType = SubscriptionType.Shared,
            schemaType = SchemaType.STRING,
            ackMode = AckMode.RECORD,
            properties = "ackTimeoutMillis=${ack-timeout-millis}")
    void process(Message<String> message) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
        template.send(output, message.getMessageId() + " " + run + " " + results.getAndIncrement(), Schema.STRING);
    }
}
