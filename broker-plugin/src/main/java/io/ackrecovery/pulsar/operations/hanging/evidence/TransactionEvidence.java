package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.hanging.Trace;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * What is recorded about a transaction that does not end.
 *
 * @param facts of the coordinator, the stored decision and the logs
 * @param listed the participants that its coordinator has, if that is in this broker
 * @param searches one for each log that was to be searched
 */
public record TransactionEvidence(Set<Fact> facts, List<Participant> listed, List<MarkerSearch.Result> searches) {

    public static TransactionEvidence of(Set<Fact> facts) {
        return new TransactionEvidence(facts, List.of(), List.of());
    }

    public Ruling ruling() {
        return Ruling.of(facts);
    }

    /** Whether a read of a loaded log has failed, so that another search may find more. */
    public boolean hasFailedRead() {
        return searches.stream().anyMatch(MarkerSearch.Result::hasFailed);
    }

    public TransactionEvidence and(Collection<Fact> more) {
        return new TransactionEvidence(Fact.union(facts, more), listed, searches);
    }

    TransactionEvidence with(List<Participant> participants) {
        return new TransactionEvidence(facts, participants, searches)
                .and(participants.stream().anyMatch(Participant::terminated) ? Set.of(Fact.TERMINATED) : Set.of());
    }

    TransactionEvidence withSearches(List<MarkerSearch.Result> results) {
        return new TransactionEvidence(facts, listed, results)
                .and(results.stream().flatMap(result -> result.facts().stream()).toList());
    }

    /** Adds the holders whose logs were not searched. */
    public TransactionEvidence andOpenIn(List<LoadedParticipant> holders) {
        return and(holders.stream()
                .filter(holder -> logs(search -> true).noneMatch(holder.describe("holds it")::hasNameOf))
                .flatMap(holder -> holder.facts(new Trace(true, Set.of())).stream())
                .toList());
    }

    /** The hints on whether the topics among the holders have the transaction in doubt. */
    public static Set<Fact> doubtsOf(TxnID transaction, List<LoadedParticipant> holders) {
        return holders.stream()
                .flatMap(holder -> holder instanceof LoadedBuffer topic
                        ? Stream.of(Fact.ofTopic(topic.isInDoubt(transaction)))
                        : Stream.empty())
                .collect(Collectors.toSet());
    }

    Stream<Participant> logs(Predicate<MarkerSearch.Result> condition) {
        return searches.stream().filter(condition).map(MarkerSearch.Result::log);
    }

    /** Names each participant once. A holder in this broker can say exactly what they hold back. */
    public List<Participant> participants(TxnID transaction, List<LoadedParticipant> holders) {
        Map<Pair<String, String>, Participant> byName = new LinkedHashMap<>();
        Stream.concat(
                        listed.stream(),
                        holders.stream()
                                .map(holder -> holder.describe(holder.heldBack(transaction))
                                        .holding()))
                .forEach(each -> byName.put(Pair.of(each.topic(), each.subscription()), each));
        return List.copyOf(byName.values());
    }
}
