package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.pulsar.metadata.MetadataRequests.Stalled;
import java.util.List;
import java.util.Optional;

/**
 * The stalled requests of one broker for the plug-in's own data. Brokers exchange this as JSON.
 *
 * @param awaited those for which a load or a clean-up can wait
 */
record MetadataFacts(String broker, Sample awaited, Sample others) {

    record Sample(List<Stalled> oldest, int count) {}

    static Optional<MetadataFacts> of(String broker, List<Stalled> all) {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataFacts(broker, sample(all, true), sample(all, false)));
    }

    private static Sample sample(List<Stalled> all, boolean isAwaited) {
        List<Stalled> found = all.stream()
                .filter(each -> OwnData.isAwaited(each.request()) == isAwaited)
                .toList();
        return new Sample(found.stream().limit(RecoveryGroup.MAX_EXAMPLES).toList(), found.size());
    }
}
