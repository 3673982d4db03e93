package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.ClusterFindings.more;
import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;
import static io.ackrecovery.pulsar.operations.diagnose.RecoveryGroup.MAX_EXAMPLES;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.hanging.HangingReport.NotKnown;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Held;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Sample;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Transactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings of the Pulsar cluster about transactions that hold back topics. */
record HeldTopicFindings(ClusterFacts seen) {

    /** Only the facts of a topic show whether a transaction has sent messages to it. */
    private static final String MAY_BLOCK = "Consumers of {} can be blocked.";

    List<Draft> all() {
        List<Draft> found = new ArrayList<>();
        held(Cause.TRANSACTION_HANGING, Transactions::hanging, "transaction hangs.", "transactions hang.")
                .ifPresent(draft -> found.add(withCautions(draft).step(Advice.toFindHanging())));
        notKnown().ifPresent(found::add);
        held(
                        Cause.TRANSACTION_RUNNING,
                        Transactions::old,
                        "long transaction may hold back its topics.",
                        "long transactions may hold back their topics.")
                .ifPresent(draft -> found.add(draft.step(
                        Advice.toDiagnose(oldest(Transactions::old).get(0).topic()))));
        return found;
    }

    private Stream<Transactions> transactions() {
        return seen.brokers().stream().map(BrokerFacts::transactions);
    }

    private Draft withCautions(Draft hanging) {
        transactions()
                .flatMap(broker -> broker.cautions().stream())
                .distinct()
                .forEach(caution -> hanging.detail(Paragraph.caution(caution, true)));
        return hanging;
    }

    /** The transactions of all brokers without duplicates, the oldest first. */
    private List<Held> oldest(Function<Transactions, Sample> kind) {
        Set<String> ids = new HashSet<>();
        return transactions()
                .flatMap(broker -> kind.apply(broker).oldest().stream())
                .sorted(Comparator.comparingLong(Held::since).thenComparing(Held::transaction))
                .filter(held -> ids.add(held.transaction()))
                .toList();
    }

    private Optional<Draft> held(Cause cause, Function<Transactions, Sample> kind, String one, String many) {
        List<Held> oldest = oldest(kind);
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        String bound = transactions().map(kind).anyMatch(Sample::hasMore) ? "At least " : "";
        Draft draft = new Draft(cause, bound + count(oldest.size(), one, many))
                .effect(MAY_BLOCK)
                .inCluster(oldest.size())
                .since(oldest.get(0).since());
        for (Held held : oldest.subList(0, Math.min(MAX_EXAMPLES, oldest.size()))) {
            if (held.topic().isEmpty()) {
                draft.detail(held.transaction() + " in its coordinator");
            } else {
                draft.detail(held.transaction() + " in " + held.topic()).in(held.topic(), null);
            }
        }
        more(draft, oldest.size());
        return Optional.of(draft);
    }

    private Optional<Draft> notKnown() {
        Set<Long> ids = new HashSet<>();
        List<NotKnown> silent = transactions()
                .flatMap(broker -> broker.notKnown().stream())
                .filter(each -> ids.add(each.coordinator()))
                .toList();
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        Draft draft = new Draft(
                Cause.COORDINATOR_UNAVAILABLE,
                count(silent.size(), "coordinator gives", "coordinators give")
                        + " no answer about old open transactions.");
        silent.stream()
                .limit(MAX_EXAMPLES)
                .forEach(each -> draft.detail("Coordinator " + each.coordinator() + ": " + each.reason()));
        more(draft, silent.size());
        return Optional.of(draft.effect(MAY_BLOCK).inCluster(silent.size()).step(Advice.forSilentCoordinators()));
    }
}
