package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.store.hanging.Decision;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * What is recorded about a transaction that does not end.
 *
 * @param decision the only end that is allowed; empty if an operator must decide
 * @param basis why, as a clause
 * @param isFinal whether the decision stands even against the earlier one of an operator
 * @param listed the participants that its coordinator has, if that is in this broker
 * @param searches one for each log that was to be searched
 */
record Evidence(
        Optional<Decision> decision,
        String basis,
        boolean isFinal,
        List<Participant> listed,
        List<MarkerSearch.Result> searches) {

    static final Evidence NONE =
            new Evidence(Optional.empty(), "no recorded decision was found", false, List.of(), List.of());

    static Evidence certain(Decision decision, String basis) {
        return new Evidence(Optional.of(decision), basis, true, List.of(), List.of());
    }

    static Optional<Evidence> recordedBy(Presence.Here coordinator) {
        return Decision.of(coordinator.status())
                .map(decision -> certain(decision, "its coordinator has recorded its " + decision));
    }

    /** An abort marker counts least: Pulsar also writes one for what arrives after a commit. */
    static Evidence weigh(List<MarkerSearch.Result> searches, Optional<Decision> ofOperator) {
        if (searches.stream().anyMatch(search -> search.markers().contains(Decision.COMMIT))) {
            return new Evidence(
                    Optional.of(Decision.COMMIT),
                    "a topic or subscription has recorded its commit",
                    true,
                    List.of(),
                    searches);
        }
        if (ofOperator.isPresent()) {
            return new Evidence(
                    ofOperator, "an operator has decided to " + ofOperator.get() + " it", false, List.of(), searches);
        }
        if (searches.stream().anyMatch(search -> search.markers().contains(Decision.ABORT))) {
            return new Evidence(
                    Optional.of(Decision.ABORT),
                    "a topic or subscription has recorded its abort",
                    false,
                    List.of(),
                    searches);
        }
        return searches.stream().anyMatch(MarkerSearch.Result::isPartial)
                ? new Evidence(
                        Optional.empty(),
                        NONE.basis + ", but only part of the logs was searched",
                        false,
                        List.of(),
                        searches)
                : NONE;
    }

    Evidence with(List<Participant> participants) {
        return new Evidence(decision, basis, isFinal, participants, searches);
    }

    Stream<Participant> logs(Predicate<MarkerSearch.Result> condition) {
        return searches.stream().filter(condition).map(MarkerSearch.Result::log);
    }

    /** Each once. Those in this broker can say exactly what they hold back. */
    List<Participant> participants(TxnID transaction, List<Holder> holders) {
        Map<Pair<String, String>, Participant> byName = new LinkedHashMap<>();
        Stream.concat(listed.stream(), holders.stream().map(holder -> holder.describe(holder.heldBack(transaction))))
                .forEach(each -> byName.put(Pair.of(each.topic(), each.subscription()), each));
        return List.copyOf(byName.values());
    }
}
