package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.permit.PermitUse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The exact wire format: during a rolling upgrade, nodes of different versions are in one cluster. */
class ClusterMessageTest {
    private static final Config CONFIG =
            ClusterConfig.of(TestSettings.cluster("port = 0"), false, ConfigFactory.load());
    private static final ActorTestKit KIT = ActorTestKit.create("wire", CONFIG);
    private static final Serialization SERIALIZATION = SerializationExtension.get(KIT.system());
    private static final CBORMapper CBOR = new CBORMapper();
    private static final NodeReport REPORT = new NodeReport(
            "n1", "h:1", 40, new PermitUse(5, 9, 6, 2, 1, 4), 3, 77, 11, new NodeReport.Outcomes(1), List.of("h:2"));

    /** A message and its bytes as written by this version. */
    private record Sample(ClusterMessage message, String bytes) {
        String type() {
            return message.getClass().getName();
        }

        @Override
        public String toString() {
            return message.getClass().getSimpleName();
        }
    }

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    static Stream<Sample> samples() {
        return Stream.of(
                new Sample(new ReportMessage(REPORT, actor("link")), Golden.REPORTED),
                new Sample(new NodeLease("n1", 3, 77, 12, 40, 5, 2, 2.5, 0), Golden.LEASE),
                new Sample(new PeerRequest("h:1", "question", actor("asker")), Golden.QUESTION),
                new Sample(new PeerReply("h:1", "answer"), Golden.ANSWER),
                new Sample(new PeerReplyPart("h:1", 1, 2, "text"), Golden.PART));
    }

    /** On another node, so that the bytes do not depend on the port of this one. */
    private static <T> ActorRef<T> actor(String name) {
        return ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://ack-recovery@h:1/user/" + name + "#7");
    }

    @Test
    void everyMessageTypeHasASample() {
        assertThat(samples().map(Sample::message).<Class<?>>map(Object::getClass))
                .containsAll(leaves(ClusterMessage.class).toList());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void writesTheSameBytes(Sample sample) {
        assertThat(HexFormat.of()
                        .formatHex(SERIALIZATION.serialize(sample.message()).get()))
                .isEqualTo(sample.bytes());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void readsTheseBytes(Sample sample) {
        assertThat(read(sample.type(), HexFormat.of().parseHex(sample.bytes()))).isEqualTo(sample.message());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void unknownFieldsAreIgnored(Sample sample) throws IOException {
        JsonNode later = tree(sample);
        assertThat(addToEachRecord(later)).isPositive();
        assertThat(read(sample.type() + "#2", CBOR.writeValueAsBytes(later))).isEqualTo(sample.message());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void missingFieldsAreEmpty(Sample sample) throws IOException {
        List<String> fields = new ArrayList<>();
        tree(sample).fieldNames().forEachRemaining(fields::add);
        for (String field : fields) {
            JsonNode earlier = tree(sample);
            ((ObjectNode) earlier).remove(field);
            assertThat(read(sample.type(), CBOR.writeValueAsBytes(earlier)))
                    .as("without " + field)
                    .isInstanceOf(sample.message().getClass())
                    .isNotEqualTo(sample.message());
        }
    }

    @Test
    void readsTheFurtherFieldsOfTheLastRelease() {
        assertThat(read(ReportMessage.class.getName(), HexFormat.of().parseHex(Golden.RELEASED_REPORT)))
                .isEqualTo(new ReportMessage(REPORT, actor("link")));
        assertThat(read(NodeLease.class.getName(), HexFormat.of().parseHex(Golden.RELEASED_LEASE)))
                .isEqualTo(new NodeLease("n1", 3, 77, 12, 40, 5, 2, 2.5, 0));
    }

    @Test
    void aLeaseCarriesItsStart() {
        NodeLease lease = new NodeLease("n1", 3, 77, 12, 40, 5, 2, 2.5, 24);
        assertThat(read(
                        NodeLease.class.getName(),
                        SERIALIZATION.serialize(lease).get()))
                .isEqualTo(lease);
    }

    @Test
    void otherTypesAreNotDeserialized() {
        for (String manifest :
                List.of("java.util.ArrayList", "javax.swing.JFrame", LocalNode.class.getName(), "none")) {
            assertThatThrownBy(() -> read(manifest, HexFormat.of().parseHex("bfff")))
                    .as(manifest)
                    .isInstanceOf(Exception.class);
        }
        assertThatThrownBy(() ->
                        SERIALIZATION.serialize(new ArrayList<>(List.of(1))).get())
                .as("Java serialization")
                .isInstanceOf(Exception.class);
    }

    @Test
    void manifestIsTheClassName() {
        samples()
                .map(Sample::message)
                .forEach(message -> assertThat(
                                Serializers.manifestFor(SERIALIZATION.findSerializerFor(message), message))
                        .isEqualTo(message.getClass().getName()));
    }

    private static JsonNode tree(Sample sample) throws IOException {
        return CBOR.readTree(HexFormat.of().parseHex(sample.bytes()));
    }

    /** Returns the number of records. */
    private static int addToEachRecord(JsonNode node) {
        int records = 0;
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            records += addToEachRecord(field.getValue());
        }
        if (node.isArray()) {
            for (JsonNode element : node) {
                records += addToEachRecord(element);
            }
        }
        if (node instanceof ObjectNode message) {
            message.putArray("later").addObject().put("more", 1);
            records++;
        }
        return records;
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ClusterMessageTest::leaves)
                : Stream.of(type);
    }

    private static Object read(String manifest, byte[] bytes) {
        int cbor = SERIALIZATION.findSerializerFor(new PeerReply("h:1", null)).identifier();
        return SERIALIZATION.deserialize(bytes, cbor, manifest).get();
    }
}
