package io.ackrecovery.applications;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.pulsar.sink.PulsarSink;
import org.apache.flink.connector.pulsar.source.PulsarSource;
import org.apache.flink.connector.pulsar.source.reader.deserializer.PulsarDeserializationSchema;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.Collector;
import org.apache.pulsar.client.api.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job in Flink's local cluster, from {@code PulsarSource} to the exactly-once {@code PulsarSink}, with the
 * connector's defaults. It continues from the last checkpoint in its working directory.
 */
public final class FlinkJob {
    private static final Logger LOG = LoggerFactory.getLogger(FlinkJob.class);

    private FlinkJob() {}

    /** Takes the service URL, the input topic and the output topic. Runs until it is killed. */
    public static void main(String[] arguments) throws Exception {
        Path checkpoints = Files.createDirectories(Path.of("checkpoints").toAbsolutePath());
        Configuration conf = new Configuration();
        conf.setString("execution.checkpointing.interval", "5s");
        conf.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
        conf.setString("state.checkpoints.dir", checkpoints.toUri().toString());
        conf.setString("rest.bind-address", "127.0.0.1");
        conf.setString("jobmanager.bind-host", "127.0.0.1");
        lastCheckpoint(checkpoints).ifPresent(last -> conf.setString("execution.savepoint.path", last.toString()));

        StreamExecutionEnvironment job = StreamExecutionEnvironment.createLocalEnvironment(1, conf);
        job.fromSource(
                        PulsarSource.builder()
                                .setServiceUrl(arguments[0])
                                .setTopics(arguments[1])
                                .setSubscriptionName("application")
                                .setDeserializationSchema(new Ids())
                                .build(),
                        WatermarkStrategy.noWatermarks(),
                        "input")
                .map(new Results())
                .sinkTo(PulsarSink.<String>builder()
                        .setServiceUrl(arguments[0])
                        .setTopics(arguments[2])
                        .setSerializationSchema(new SimpleStringSchema())
                        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                        .build());
        job.execute();
    }

    private static Optional<Path> lastCheckpoint(Path checkpoints) throws IOException {
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
        }
    }

    private static final class Ids implements PulsarDeserializationSchema<String> {
        private static final long serialVersionUID = 1;

        @Override
        public void deserialize(Message<byte[]> message, Collector<String> out) {
            out.collect(message.getMessageId().toString());
        }

        @Override
        public TypeInformation<String> getProducedType() {
            return Types.STRING;
        }
    }

    /** Each start of the task, from a checkpoint or not, is another run. */
    private static final class Results extends RichMapFunction<String, String> implements CheckpointListener {
        private static final long serialVersionUID = 1;

        private transient String run;
        private transient long results;

        @Override
        public void open(Configuration parameters) {
            run = UUID.randomUUID().toString();
        }

        @Override
        public String map(String id) {
            return id + " " + run + " " + results++;
        }

        /** The sink commits on the same thread, so it has handled the previous checkpoint by now. */
        @Override
        public void notifyCheckpointComplete(long checkpoint) {
            LOG.info("Notified of checkpoint {}", checkpoint);
        }
    }
}
