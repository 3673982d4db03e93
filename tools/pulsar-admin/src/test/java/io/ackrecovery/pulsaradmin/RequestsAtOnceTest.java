package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.ScriptedBroker.page;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The broker answers only when several requests wait, so a command that sends one after the other fails. */
class RequestsAtOnceTest {

    private static final List<String> IDS = List.of("a", "b", "c");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private ScriptedBroker broker;
    private PulsarAdmin admin;

    @BeforeEach
    void start() throws IOException {
        broker = new ScriptedBroker().joined().on("GET brokers", 200, "{\"brokers\": [\"a\", \"b\", \"c\"]}");
        admin = PulsarAdmin.builder().serviceHttpUrl(broker.url()).build();
    }

    @AfterEach
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void findHangingAsksAllBrokersAndNamesThoseThatFailInOrder() throws Exception {
        broker.together(3, "GET .*/hanging/now");
        onEach("GET brokers/%s/hanging/now", "{\"checkedAt\": \"now\"}");
        assertThat(run("find-hanging", Map.of())).contains("No hanging transaction was found");

        out.reset();
        broker.on("GET brokers/a/hanging/now", 504, "{\"error\": \"late\"}")
                .on("GET brokers/c/hanging/now", 200, "{\"off\": \"it is off\"}");
        assertThatThrownBy(() -> run("find-hanging", Map.of()))
                .hasMessage("Broker a did not answer: late\nBroker c has not checked: it is off");
        assertThat(out.toString(UTF_8)).doesNotContain("No hanging transaction was found");
    }

    @Test
    void aListContinuesOnAllBrokers() throws Exception {
        broker.together(3, "GET brokers/./recoveries.*")
                .on("GET recoveries?scope=brokers", 200, page("{\"a\": \"1\", \"b\": \"1\", \"c\": \"1\"}"));
        onEach("GET brokers/%s/recoveries?after=1", page("null", "{\"id\": \"of-%s\"}"));

        assertThat(ids(run("list", Map.of("--all-brokers", true, "--json", true))))
                .containsExactly("of-a", "of-b", "of-c");
    }

    @Test
    void statusAsksForAllDetails() throws Exception {
        scriptRecoveries().together(3, "GET recoveries/.");
        onEach("GET recoveries/%s", "{\"id\": \"%s\"}");

        assertThat(ids(run("status", Map.of("--namespace", "t/n", "--json", true))))
                .isEqualTo(IDS);
    }

    @Test
    void aSkipOfSnapshotsThatFailsListsAllThatItHasSkipped() throws Exception {
        scriptRecoveries().together(3, "POST .*/skip");
        onEach("GET recoveries/%s/preview", "{\"preview\": \"p\", \"gap\": {\"where\": \"snapshot\"}}");
        onEach("POST recoveries/%s/skip", "{}");
        broker.on("POST recoveries/b/skip", 409, "{\"error\": \"outdated\"}");

        assertThatThrownBy(() ->
                        run("skip", Map.of("--namespace", "t/n", "--snapshot", true, "--yes", true, "--json", true)))
                .hasMessage("outdated");

        assertThat(ids(out.toString(UTF_8))).containsExactly("a", "c");
    }

    @Test
    void theRequestsAreBoundedAndNoneBeginsAfterAFailure() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Set<Integer> begun = ConcurrentHashMap.newKeySet();
        List<Integer> numbers = IntStream.range(0, 200).boxed().toList();
        BrokerApi api = new BrokerApi(admin);

        assertThat(api.forEach(numbers, each -> {
                    threads.add(Thread.currentThread());
                    return each;
                }))
                .isEqualTo(numbers);
        assertThatThrownBy(() -> api.forEach(numbers, each -> {
                    begun.add(each);
                    throw new IOException("refused");
                }))
                .isInstanceOf(IOException.class);

        assertThat(threads).hasSizeLessThanOrEqualTo(16);
        assertThat(begun).hasSizeLessThanOrEqualTo(16);
    }

    private ScriptedBroker scriptRecoveries() {
        String recoveries = IDS.stream()
                .map("{\"id\": \"%s\", \"skippable\": true}"::formatted)
                .collect(Collectors.joining(","));
        return broker.on("GET recoveries?scope=cluster&namespace=t%2Fn", 200, page("null", recoveries));
    }

    private void onEach(String request, String answer) {
        IDS.forEach(id -> broker.on(request.formatted(id), 200, answer.formatted(id)));
    }

    private static List<String> ids(String json) throws IOException {
        return new ObjectMapper().readTree(json).findValuesAsText("id");
    }

    private String run(String name, Map<String, Object> options) throws Exception {
        return ScriptedBroker.run(admin, name, options, out, Integer.MAX_VALUE);
    }
}
