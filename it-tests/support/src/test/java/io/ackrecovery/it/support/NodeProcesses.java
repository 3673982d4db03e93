package io.ackrecovery.it.support;

import io.ackrecovery.it.support.NodeEvents.Kind;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Processes that form a cluster. */
public final class NodeProcesses implements AutoCloseable {
    private static final String SETTINGS = """
            pekko.cluster {
              seed-node-timeout = 2s, gossip-interval = 250ms, leader-actions-interval = 250ms
              failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 3s }
              split-brain-resolver.stable-after = 3s
            }
            """;

    private final Path folder;
    private final String metadataUrl;
    private final String settings;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();

    /** One process. */
    private record Node(Process process, Writer commands, Path events, Path out) {}

    /** @param settings HOCON of all nodes */
    public NodeProcesses(Path folder, String metadataUrl, String settings, int count) throws IOException {
        this.folder = folder;
        this.metadataUrl = metadataUrl;
        this.settings = settings;
        for (int i = 0; i < count; i++) {
            ports.add(FreePort.take());
        }
        for (int i = 0; i < count; i++) {
            nodes.add(start(i));
        }
    }

    private Node start(int index) throws IOException {
        Path events = folder.resolve("events-" + files.size());
        Files.createFile(events);
        files.add(events);
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--add-opens") || option.startsWith("-D"))
                .forEach(command::add);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                RecoveryNodeProcess.class.getName(),
                metadataUrl,
                events.toString(),
                SETTINGS + settings + "ack-recovery.cluster { enabled = true, port = " + ports.get(index)
                        + ", seed-nodes = \"" + seeds() + "\" }"));
        Path out = folder.resolve("out-" + files.size());
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectErrorStream(true)
                .start();
        return new Node(process, process.outputWriter(StandardCharsets.UTF_8), events, out);
    }

    public String seeds() {
        return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
    }

    /** Starts recoveries of these logs in the process of a node. */
    public void recover(int node, List<String> logs) throws IOException {
        Writer commands = nodes.get(node).commands();
        for (String log : logs) {
            commands.write(log + "\n");
        }
        commands.flush();
    }

    /** Waits until this many nodes answer, as seen by one node. Waits for the start of that node's process first. */
    public void awaitMembers(int node, int count) {
        long from = System.nanoTime();
        await(node, event -> event.kind() == Kind.MEMBERS);
        await(
                node,
                event -> event.kind() == Kind.MEMBERS
                        && event.at() > from
                        && event.what().equals(Integer.toString(count)));
    }

    /** Waits until a process that is alive has become the governor, and returns its number. */
    public int awaitGovernor() throws IOException {
        Pause.until(() -> governor() >= 0);
        return governor();
    }

    private int governor() throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            if (node.process().isAlive()
                    && NodeEvents.read(List.of(node.events())).first(Kind.GOVERNOR, 0) != null) {
                return i;
            }
        }
        return -1;
    }

    private void await(int node, Predicate<NodeEvents.Event> condition) {
        Node waitedFor = nodes.get(node);
        Pause.until(() -> {
            if (!waitedFor.process().isAlive()) {
                throw new AssertionError("process " + node + " has ended: " + Files.readString(waitedFor.out()));
            }
            return NodeEvents.read(List.of(waitedFor.events())).all().stream().anyMatch(condition);
        });
    }

    /** {@code kill -9}. */
    public void kill(int node) throws InterruptedException {
        nodes.get(node).process().destroyForcibly().waitFor();
    }

    /** Lets a node leave the cluster, and waits until its process has ended. */
    public void leave(int node) throws Exception {
        recover(node, List.of("leave"));
        if (!nodes.get(node).process().waitFor(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("the process did not end");
        }
    }

    public void restart(int node) throws IOException {
        nodes.set(node, start(node));
    }

    public void signal(int node, String signal) throws Exception {
        new ProcessBuilder(
                        "kill",
                        "-" + signal,
                        Long.toString(nodes.get(node).process().pid()))
                .start()
                .waitFor();
    }

    /** The events of all processes, including ended ones. */
    public NodeEvents events() throws IOException {
        return NodeEvents.read(files);
    }

    /**
     * All attempts. An attempt without a recorded end ended with its process.
     *
     * @param ends by number, when each process ended that was stopped early
     */
    public Attempts attempts(Map<Integer, Long> ends) throws IOException {
        return between(Kind.BEGAN, Set.of(Kind.FAILED, Kind.RECOVERED, Kind.VIOLATION), ends);
    }

    /** Like {@link #attempts}, for the calls that open and read logs. */
    public Attempts calls(Map<Integer, Long> ends) throws IOException {
        return between(Kind.CALLED, Set.of(Kind.ANSWERED), ends);
    }

    private Attempts between(Kind first, Set<Kind> last, Map<Integer, Long> ends) throws IOException {
        List<Attempts.Attempt> attempts = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            Map<String, Queue<Long>> open = new HashMap<>();
            for (NodeEvents.Event event : NodeEvents.read(List.of(files.get(i))).all()) {
                Queue<Long> starts = open.computeIfAbsent(event.what(), log -> new ArrayDeque<>());
                if (event.kind() == first) {
                    starts.add(event.at());
                } else if (last.contains(event.kind()) && !starts.isEmpty()) {
                    attempts.add(new Attempts.Attempt(event.what(), starts.remove(), event.at()));
                }
            }
            long end = ends.getOrDefault(i, Long.MAX_VALUE);
            open.forEach((log, starts) -> starts.forEach(from -> attempts.add(new Attempts.Attempt(log, from, end))));
        }
        return new Attempts(attempts);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.process().destroyForcibly());
    }
}
