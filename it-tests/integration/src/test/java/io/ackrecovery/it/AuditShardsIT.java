package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LocalZooKeeper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The merged results of audit shards, each read by its own process, equal the result of a single process. */
@Tag("long")
@Tag("weekly")
class AuditShardsIT {
    private static final int LOGS = 60;
    private static final int SHARDS = 3;

    @TempDir
    private Path folder;

    @Test
    void theMergedShardsEqualAnAuditByOneProcess() throws Exception {
        try (LocalZooKeeper zooKeeper = new LocalZooKeeper();
                Bookies bookies = new Bookies(zooKeeper.url("/pulsar"))) {
            bookies.writeSubscriptionLogs("t/n/persistent/orders", LOGS, 20);
            String url = zooKeeper.url("/pulsar");
            JsonNode whole = audit(url, "1/1");
            assertThat(whole.get("logCount").asInt()).isEqualTo(LOGS);
            assertThat(whole.get("stops").asInt()).isEqualTo(1);

            List<String> merge = new ArrayList<>(List.of("--merge"));
            for (int i = 1; i <= SHARDS; i++) {
                JsonNode shard = audit(url, i + "/" + SHARDS);
                assertThat(shard.get("shard").asText()).isEqualTo(i + "/" + SHARDS);
                assertThat(shard.get("logCount").asInt()).isBetween(1, LOGS - 1);
                Path file = folder.resolve(i + ".json");
                merge.add(Files.writeString(file, shard.toString()).toString());
            }

            assertThat(withoutTimes(run("merged", merge))).isEqualTo(withoutTimes(whole));
        }
    }

    /** Uses time limits that are long enough for slow machines. */
    private JsonNode audit(String metadataUrl, String shard) throws Exception {
        return run(
                shard.replace('/', '-'),
                List.of(
                        "--metadata-url",
                        metadataUrl,
                        "--shard",
                        shard,
                        "--connect-timeout",
                        "10m",
                        "--set",
                        "ack-recovery.store.read-timeout=5m"));
    }

    /** Checks that the exit code matches the result. */
    private JsonNode run(String name, List<String> options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("audit", "--output", "json"));
        arguments.addAll(options);
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createDirectory(folder.resolve(name)), arguments.toArray(String[]::new))) {
            int code = process.awaitExit();
            assertThat(process.err()).isEmpty();
            JsonNode root = AuditDocument.of(process.out()).root();
            assertThat(code).isEqualTo(root.get("stops").asInt() == 0 ? 0 : 2);
            return root;
        }
    }

    /** Removes the fields that differ between runs. An entry that is read twice counts twice in {@code bytes}. */
    private static JsonNode withoutTimes(JsonNode audit) {
        ObjectNode root = audit.deepCopy();
        root.remove(List.of("begun", "seconds", "bytes", "entriesPerSecond"));
        root.get("logs")
                .forEach(log -> ((ObjectNode) log)
                        .remove(List.of("bytes", "replayMillis", "estimatedReplayMillis", "oldestTransaction")));
        return root;
    }
}
