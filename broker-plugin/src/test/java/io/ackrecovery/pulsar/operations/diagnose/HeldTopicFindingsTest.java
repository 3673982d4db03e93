package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.diagnose.Diagnosis.Finding;
import io.ackrecovery.admin.hanging.HangingReport.NotKnown;
import io.ackrecovery.admin.internal.ClusterDiagnosis;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Held;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Transactions;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Open;
import io.ackrecovery.pulsar.operations.diagnose.HeldTopics.Place;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers pass through JSON, as between brokers. */
class HeldTopicFindingsTest {

    private static final String TOPIC = "persistent://t/n/";
    private static final TxnId HANGING = new TxnId(0, 1);

    private final Gathered gathered = new Gathered(new TreeMap<>(), new TreeMap<>());

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1   | t/n/0",
                "3   | t/n/0, t/n/1 and t/n/2",
                "4   | 4 topics",
                "100 | 100 topics",
                "101 | more than 100 topics"
            })
    void aHangingTransactionNamesAllItsTopicsUpToTheLimit(int topics, String headline) {
        hangsIn(IntStream.range(0, topics).mapToObj(number -> new Place(TOPIC + number, null)));

        assertThat(finding().summary()).isEqualTo("Consumers of " + headline + " are blocked.");
        assertThat(finding().topics()).hasSize(Math.min(100, topics));
        assertThat(finding().topics())
                .allMatch(topic -> (finding().summary() + finding().details())
                        .contains(topic.substring("persistent://".length())));
    }

    @Test
    void acknowledgementsBlockNoTopic() {
        hangsIn(Stream.of(new Place(TOPIC + 0, "s")));

        assertThat(finding().summary()).isEqualTo("Acknowledgements of s on t/n/0 stay pending.");
    }

    @Test
    void aBrokerThatIsTooOldCountsAsMissing() {
        hangsIn(Stream.of(new Place(TOPIC + "old", null)));
        ((ObjectNode) gathered.answers().get("b:0").get("transactions")).remove("held");

        assertThat(finding().toString()).contains("b:0").containsIgnoringCase("brokers_missing");
    }

    @Test
    void theTopicsOfOtherCoordinatorsAreNeitherNamedNorInTheWay() {
        List<Open> open = Stream.concat(
                        IntStream.range(0, 3000)
                                .mapToObj(number ->
                                        new Open(new TxnId(1 + number % 15, number), new Place(TOPIC + number, null))),
                        Stream.of(new Open(HANGING, new Place(TOPIC + "z", null))))
                .toList();
        add(Sample.NONE, List.of(new NotKnown(0, 1, "it is not loaded")), HeldTopics.of(open, Set.of(), Set.of()));

        assertThat(finding().summary()).isEqualTo("Consumers of t/n/z are blocked.");
        assertThat(Json.bytes(gathered.answers().get("b:0")).length).isLessThan(100_000);
    }

    private void hangsIn(Stream<Place> places) {
        List<Open> open = places.map(place -> new Open(HANGING, place)).toList();
        add(
                new Sample(
                        List.of(new Held(HANGING.toString(), open.get(0).place().topic(), 0)), false),
                List.of(),
                HeldTopics.of(open, Set.of(HANGING.toString()), Set.of(0L)));
    }

    private void add(Sample hanging, List<NotKnown> silent, HeldTopics held) {
        Transactions transactions = new Transactions(1, true, hanging, Sample.NONE, silent, false, List.of(), held);
        gathered.answers()
                .put(
                        "b:" + gathered.answers().size(),
                        Json.tree(new BrokerFacts(List.of(), List.of(), 0, transactions, List.of(), List.of())));
    }

    private Finding finding() {
        List<Finding> all = explain().findings();
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    private ClusterDiagnosis explain() {
        return new ClusterExplainer(ClusterFacts.of(gathered, Optional.empty(), Optional.of(1)), 0).explain();
    }
}
