package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Runs {@code audit} or {@code inspect} without their pauses. Blocking. */
record AuditedHanging(BrokerCluster cluster, Path folder) {

    /** Returns the part of the report about hanging transactions. */
    JsonNode run(Set<Integer> exitCodes, String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(
                cluster.connectOption(folder),
                "--connect-timeout=1m",
                "--output=json",
                "--hanging-after=0s",
                "--confirm-after=0s"));
        try (JavaProcess process =
                JavaProcess.ackRecovery(Files.createTempDirectory(folder, "run"), arguments.toArray(String[]::new))) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isIn(exitCodes);
            return AuditDocument.of(process.out()).root().get("hanging");
        }
    }
}
