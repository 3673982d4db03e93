package io.ackrecovery.pulsar.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * The JSON format of the registry's records. Unknown fields are ignored; reading fails if the version differs or a value is missing or
 * invalid.
 */
final class RegistryFormat {
    private static final int VERSION = 1;
    private static final Pattern HOST_AND_PORT = Pattern.compile("([^\\s/@:]+|\\[[^\\s/@]+]):[1-9][0-9]{0,4}");
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private record Node(int version, String address, String cluster, boolean member) {}

    private record Cluster(int version, String cluster) {}

    private RegistryFormat() {}

    static byte[] node(NodeEntry entry) {
        return write(new Node(VERSION, entry.address(), entry.cluster(), entry.isMember()));
    }

    /** @throws IOException if the JSON is not a valid entry */
    static NodeEntry node(String broker, byte[] json) throws IOException {
        Node read = MAPPER.readValue(json, Node.class);
        require(read != null && read.version() == VERSION, "unknown version, expected " + VERSION);
        require(read.cluster() != null && !read.cluster().isEmpty(), "no cluster name");
        require(
                read.address() != null && HOST_AND_PORT.matcher(read.address()).matches(),
                "the address is not HOST:PORT");
        return new NodeEntry(broker, read.address(), read.cluster(), read.member());
    }

    static byte[] cluster(String cluster) {
        return write(new Cluster(VERSION, cluster));
    }

    /** @throws IOException if the JSON is not a valid record */
    static String cluster(byte[] json) throws IOException {
        Cluster read = MAPPER.readValue(json, Cluster.class);
        require(read != null && read.version() == VERSION, "unknown version, expected " + VERSION);
        require(read.cluster() != null && !read.cluster().isEmpty(), "no cluster name");
        return read.cluster();
    }

    private static void require(boolean condition, String message) throws IOException {
        if (!condition) {
            throw new IOException(message);
        }
    }

    private static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot write as JSON: " + value.getClass(), impossible);
        }
    }
}
