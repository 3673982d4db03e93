package io.ackrecovery.faults;

import io.ackrecovery.it.support.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The hosts of a cluster. If possible, each is a network namespace, and connections between any two can be cut. If not, all are 127.0.0.1
 * with different ports.
 */
final class Hosts {

    /** Set if this process has network and mount namespaces of its own. They end with it. Only then {@link #cut} works, and file systems can be mounted. */
    static final boolean ISOLATED = Boolean.getBoolean("faults.isolated");

    private static final String NETWORK = "10.99.0.";
    /** A MAC address without a host, so that packets to it are dropped. */
    private static final String UNUSED_MAC = "02:00:00:00:00:ff";

    private final Map<String, Integer> numbers = new LinkedHashMap<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final List<List<String>> cuts = new ArrayList<>();

    Hosts(List<String> names) throws IOException, InterruptedException {
        if (ISOLATED) {
            run("mkdir", "-p", "/run/netns");
            run("mount", "-t", "tmpfs", "tmpfs", "/run/netns");
            run("ip", "link", "set", "lo", "up");
            run("ip", "link", "add", "switch", "type", "bridge");
            run("ip", "addr", "add", NETWORK + "1/24", "dev", "switch");
            run("ip", "link", "set", "switch", "up");
        }
        for (String name : names) {
            numbers.put(name, numbers.size() + 2);
            if (ISOLATED) {
                run("ip", "netns", "add", name);
                run("ip", "link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name);
                run("ip", "link", "set", name, "master", "switch", "up");
                run("ip", "-n", name, "link", "set", "lo", "up");
                run("ip", "-n", name, "addr", "add", address(name) + "/24", "dev", "eth0");
                run("ip", "-n", name, "link", "set", "eth0", "up");
            }
        }
    }

    String address(String host) {
        return ISOLATED ? NETWORK + numbers.get(host) : "127.0.0.1";
    }

    /** The name of the network interface with this host's address. */
    String networkInterface() {
        return ISOLATED ? "eth0" : "lo";
    }

    int port(String host, int usual) {
        return ISOLATED ? usual : ports.computeIfAbsent(host + usual, unused -> FreePort.take());
    }

    /** Starts a command on this host. In a session of its own, it gets its share of the CPUs however many threads the others have. */
    List<String> prefix(String host) {
        return ISOLATED ? List.of("setsid", "ip", "netns", "exec", host) : List.of();
    }

    /** Drops all packets between these groups. */
    void cut(List<String> group, List<String> others) throws IOException, InterruptedException {
        for (String one : group) {
            for (String other : others) {
                lose(one, other);
                lose(other, one);
            }
        }
    }

    private void lose(String from, String to) throws IOException, InterruptedException {
        run("ip", "-n", from, "neigh", "replace", address(to), "lladdr", UNUSED_MAC, "dev", "eth0", "nud", "permanent");
        cuts.add(List.of(from, to));
    }

    void reconnect() throws IOException, InterruptedException {
        for (List<String> cut : cuts) {
            run("ip", "-n", cut.get(0), "neigh", "del", address(cut.get(1)), "dev", "eth0");
        }
        cuts.clear();
    }

    static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output.strip());
        }
    }
}
