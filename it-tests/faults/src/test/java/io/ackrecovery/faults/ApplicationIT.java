package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("weekly")
class ApplicationIT {

    /** With this seed, each cumulative subscription aborts its first transaction and commits its second. */
    private static final String SEED = "317";

    @Test
    void continuesTheChoicesOfItsSeedAfterAnAbort(@TempDir Path folder) throws Exception {
        Path history = Files.createFile(folder.resolve("application.json"));
        // Not the shared cluster, because the application leaves transactions open.
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS);
                JavaProcess application = JavaProcess.test(
                        folder,
                        List.of(),
                        Application.class.getName(),
                        broker.broker().getBrokerServiceUrl(),
                        history.toString(),
                        SEED,
                        "true")) {
            for (String topic : Application.TOPICS) {
                Pause.until(() -> cumulativeEnds(history, topic).size() >= 2);
                assertThat(cumulativeEnds(history, topic)).as(topic).startsWith(What.ABORTING, What.COMMITTING);
            }
            application.closeInput();
            application.awaitExit();
        }
    }

    private static List<What> cumulativeEnds(Path history, String topic) throws IOException {
        List<Event> events = History.read(history);
        String subscription = Event.subscription(topic, Application.CUMULATIVE);
        Set<String> transactions = events.stream()
                .filter(event ->
                        event.what() == What.ACKNOWLEDGED_UP_TO && event.where().equals(subscription))
                .map(Event::transaction)
                .collect(Collectors.toSet());
        return events.stream()
                .filter(event -> transactions.contains(event.transaction()))
                .map(Event::what)
                .filter(what -> what == What.COMMITTING || what == What.ABORTING)
                .toList();
    }
}
