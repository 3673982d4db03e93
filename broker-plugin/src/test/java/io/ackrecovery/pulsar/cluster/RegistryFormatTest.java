package io.ackrecovery.pulsar.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryFormatTest {

    private final SplittableRandom random = new SplittableRandom(1);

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

    @Test
    void whatIsWrittenIsRead() throws IOException {
        for (int run = 0; run < 500; run++) {
            NodeEntry entry = randomEntry();

            assertThat(RegistryFormat.node("b1", RegistryFormat.node(entry))).isEqualTo(entry);
            assertThat(RegistryFormat.cluster(RegistryFormat.cluster(entry.cluster())))
                    .isEqualTo(entry.cluster());
        }
    }

    @Test
    void aTruncatedRecordIsRefused() {
        for (int run = 0; run < 500; run++) {
            NodeEntry entry = randomEntry();

            assertThatThrownBy(() -> RegistryFormat.node("b1", truncated(RegistryFormat.node(entry))))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> RegistryFormat.cluster(truncated(RegistryFormat.cluster(entry.cluster()))))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aDamagedRecordIsRefusedOrGivesAValidEntry() throws IOException {
        for (int run = 0; run < 2_000; run++) {
            byte[] damaged = RegistryFormat.node(randomEntry());
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            NodeEntry read;
            try {
                read = RegistryFormat.node("b1", damaged);
            } catch (IOException refused) {
                continue;
            }

            assertThat(RegistryFormat.node("b1", RegistryFormat.node(read))).isEqualTo(read);
        }
    }

    private NodeEntry randomEntry() {
        List<String> hosts = List.of("h", "broker-0.pulsar_a.svc.", "127.0.0.1", "[::1]", "[fe80::1%eth0]");
        int[] name = random.ints(random.nextInt(1, 20), 0, 1 << random.nextInt(7, 21))
                .toArray();
        return new NodeEntry(
                "b1",
                hosts.get(random.nextInt(hosts.size())) + ":" + random.nextInt(1, 1 << random.nextInt(1, 17)),
                new String(name, 0, name.length),
                random.nextBoolean());
    }

    private byte[] truncated(byte[] whole) {
        return Arrays.copyOf(whole, random.nextInt(whole.length));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
