package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.operations.advice.MetadataAdvice;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Stalled;
import io.ackrecovery.pulsar.operations.diagnose.MetadataFacts.Sample;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings about the plug-in's own requests to the metadata store. */
record MetadataFindings(ClusterFacts seen) {

    private record Example(String broker, Stalled stalled) {}

    Optional<Draft> awaited() {
        return describe(Cause.METADATA_AWAITED, MetadataFacts::awaited);
    }

    Optional<Draft> others() {
        return describe(Cause.METADATA_NOT_STORED, MetadataFacts::others);
    }

    private Optional<Draft> describe(Cause cause, Function<MetadataFacts, Sample> sample) {
        List<MetadataFacts> brokers = seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.metadata()))
                .filter(facts -> sample.apply(facts).count() > 0)
                .toList();
        if (brokers.isEmpty()) {
            return Optional.empty();
        }
        List<Example> examples = brokers.stream()
                .flatMap(facts -> sample.apply(facts).oldest().stream().map(each -> new Example(facts.broker(), each)))
                .sorted(Comparator.comparingLong(each -> -each.stalled().millis()))
                .toList();
        int requests = brokers.stream().map(sample).mapToInt(Sample::count).sum();
        boolean isRefused = examples.stream().anyMatch(each -> each.stalled().isRefused());
        Draft draft = new Draft(
                        cause,
                        "The metadata store " + (isRefused ? "refuses " : "does not serve ")
                                + count(requests, "request", "requests") + " of Ack Recovery.")
                .inCluster(brokers.size());
        examples.stream().limit(RecoveryGroup.MAX_EXAMPLES).forEach(each -> draft.detail(line(each)));
        ClusterFindings.more(draft, requests);
        examples.stream()
                .flatMap(each -> OwnData.consequence(each.stalled().request()).stream())
                .distinct()
                .forEach(draft::detail);
        if (isRefused) {
            draft.lasts().step(MetadataAdvice.TO_GRANT_RIGHTS);
        }
        if (!examples.stream().allMatch(each -> each.stalled().isRefused())) {
            draft.step(MetadataAdvice.TO_BRING_BACK);
        }
        return Optional.of(draft);
    }

    private static String line(Example example) {
        Stalled stalled = example.stalled();
        String time = Draft.span(stalled.millis());
        return "Broker " + example.broker() + ": the "
                + TermNames.of(stalled.request().kind()) + " of "
                + stalled.request().path()
                + (stalled.cause() == null
                        ? " has had no answer for " + time + "."
                        : " has been failing for " + time + ": " + stalled.cause());
    }
}
