package io.ackrecovery.pulsar.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryFormatTest {

    @Test
    void readsTheFormatOfTheFirstVersion() throws IOException {
        String node = "{\"version\":1,\"address\":\"h1:7355\",\"cluster\":\"t\",\"member\":true}";
        NodeEntry entry = new NodeEntry("b1", "h1:7355", "t", true);

        assertThat(RegistryFormat.node("b1", bytes(node))).isEqualTo(entry);
        assertThat(new String(RegistryFormat.node(entry), StandardCharsets.UTF_8))
                .isEqualTo(node);
        assertThat(RegistryFormat.cluster(bytes("{\"version\":1,\"cluster\":\"t\"}")))
                .isEqualTo("t");
        assertThat(RegistryFormat.cluster(RegistryFormat.cluster("t"))).isEqualTo("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[::1]:7355", "[2001:db8::a]:1", "[fe80::1%eth0]:7355"})
    void readsAnIpv6Address(String address) throws IOException {
        NodeEntry entry = new NodeEntry("b1", address, "t", true);
        assertThat(RegistryFormat.node("b1", RegistryFormat.node(entry))).isEqualTo(entry);
    }

    @Test
    void ignoresUnknownFields() throws IOException {
        assertThat(RegistryFormat.node(
                        "b1",
                        bytes("{\"version\":1,\"address\":\"h1:1\",\"cluster\":\"t\",\"member\":false,\"more\":[1]}")))
                .isEqualTo(new NodeEntry("b1", "h1:1", "t", false));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{}",
                "{\"version\":2,\"address\":\"h1:7355\",\"cluster\":\"t\",\"member\":true}",
                "{\"version\":1,\"address\":\"h1\",\"cluster\":\"t\",\"member\":true}",
                "{\"version\":1,\"address\":\"a@h1:7355\",\"cluster\":\"t\",\"member\":true}",
                "{\"version\":1,\"address\":\"h1:7355\",\"member\":true}"
            })
    void rejectsInvalidEntries(String json) {
        assertThatThrownBy(() -> RegistryFormat.node("b1", bytes(json))).isInstanceOf(IOException.class);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
