package io.ackrecovery.pulsar.operations.diagnose;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.internal.ClusterDiagnosis;
import io.ackrecovery.admin.recoveries.Caller;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets all brokers look for hanging transactions before a diagnosis, if one has recently skipped data. A coordinator's
 * skip can block the topics of any broker. Otherwise this makes no request.
 */
record ChecksAfterSkip(Brokers brokers, Caller caller) {

    private static final String INCONCLUSIVE =
            "Not examined: some transactions after a recent skip. Run pulsar-admin ack-recovery find-hanging.";

    CompletableFuture<ClusterDiagnosis> diagnose(
            Supplier<CompletableFuture<ClusterFacts>> collect, Function<ClusterFacts, ClusterDiagnosis> explain) {
        return collect.get().thenCompose(first -> {
            if (first.brokers().stream()
                    .noneMatch(broker -> broker.transactions().hasSkipped())) {
                return CompletableFuture.completedFuture(explain.apply(first));
            }
            return brokers.askAll(count -> Brokers.request("GET", List.of("hanging", "now"), Map.of(), caller))
                    .thenCompose(looks -> collect.get().thenApply(explain).thenApply(found -> confirmed(found, looks)));
        });
    }

    /** No findings count as healthy only if each broker's check agrees. The facts do not say whether it was conclusive. */
    private static ClusterDiagnosis confirmed(ClusterDiagnosis found, Gathered looks) {
        boolean isClear =
                looks.missing().isEmpty() && looks.answers().values().stream().allMatch(ChecksAfterSkip::isClear);
        if (isClear || !found.findings().isEmpty()) {
            return found;
        }
        List<String> incomplete = Stream.concat(found.incomplete().stream(), Stream.of(INCONCLUSIVE))
                .toList();
        return new ClusterDiagnosis(found.checkedAt(), found.findings(), found.checked(), incomplete);
    }

    private static boolean isClear(JsonNode look) {
        return look.path("count").asInt() == 0
                && look.path("pending").asInt() == 0
                && look.path("notKnown").isEmpty()
                && look.path("notExamined").isEmpty()
                && !look.path("incomplete").asBoolean();
    }
}
