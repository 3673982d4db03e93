package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.pulsar.operations.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup.Known;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reduces observations for a caller that may read only some topics, because a transaction can span tenants. Findings
 * about coordinators and the Pulsar cluster are reduced by {@link Draft#forTenant}.
 */
final class TenantView {

    private static final int AT_ONCE = 32;

    private TenantView() {}

    static CompletableFuture<Observations> of(Observations seen, Function<String, CompletionStage<Boolean>> mayRead) {
        List<String> named = seen.transactions().stream()
                .flatMap(each -> each.known().participants().stream())
                .map(Participant::topic)
                .distinct()
                .toList();
        return Stages.forEach(
                        named,
                        AT_ONCE,
                        topic -> mayRead.apply(topic)
                                .thenApply(isAllowed -> isAllowed ? Stream.of(topic) : Stream.<String>empty()))
                .thenApply(allowed -> reduced(
                        seen, allowed.stream().flatMap(Function.identity()).collect(Collectors.toSet())));
    }

    private static Observations reduced(Observations seen, Set<String> readable) {
        return new Observations(
                seen.topic(),
                seen.subscription(),
                seen.earlier(),
                seen.partitions(),
                seen.transactions().stream()
                        .map(each -> reduced(each, readable))
                        .toList(),
                seen.coordinators(),
                seen.bookies(),
                seen.snapshots(),
                CheckResult.of(0, withoutReasons(seen.snapshotScan().notExamined())),
                seen.obstacles(),
                withoutReasons(seen.omitted()),
                seen.cleanUp(),
                true);
    }

    /** The reason after the colon can name any log or broker. */
    private static List<String> withoutReasons(List<String> clauses) {
        return clauses.stream().map(clause -> clause.split(": ", 2)[0]).toList();
    }

    private static Transaction reduced(Transaction transaction, Set<String> readable) {
        Known known = transaction.known();
        List<Participant> visible = known.participants().stream()
                .filter(each -> readable.contains(each.topic()))
                .toList();
        return new Transaction(
                new Known(known.id(), known.facts(), known.begunAt(), known.timesOutAt(), visible),
                transaction.coordinator().hasFailed() ? new Owner("", "its broker gives no answer") : Owner.NONE,
                transaction.recorded(),
                transaction.holds(),
                transaction.participants().stream()
                        .filter(each -> readable.contains(each.topic()))
                        .toList(),
                visible.size() < known.participants().size());
    }
}
