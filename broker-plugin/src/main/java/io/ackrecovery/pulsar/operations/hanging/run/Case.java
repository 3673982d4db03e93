package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What one command has found out about one transaction, and has done with it. Used on the command's thread. */
final class Case {

    /** Pulsar may delete such a record during a long search. */
    private static final Set<Fact> EXPIRING = Set.of(Fact.SCALABLE_COMMITTED, Fact.SCALABLE_ABORTED);

    final TxnId id;

    /** The full names of the topics to load. */
    final SortedSet<String> topics;

    private final CleanUp cleanUp;

    /** All but those of the latest previews. */
    private final Set<Fact> facts = EnumSet.noneOf(Fact.class);

    private final List<Participant> abortedIn = new ArrayList<>();
    private Previews previews = Previews.NONE;
    private Set<Fact> previewed = Set.of();
    private Optional<SearchProgress> searched = Optional.empty();
    private Optional<EndReport.Stopped> stopped = Optional.empty();
    private Optional<Verdict> verdict = Optional.empty();
    private boolean hasBegun;

    Case(TxnId id, Collection<String> topics, CleanUp cleanUp) {
        this.id = id;
        this.topics = new TreeSet<>(topics);
        this.cleanUp = cleanUp;
    }

    void onPreviews(Previews latest) {
        previews = latest;
        previewed = latest.facts();
        previewed.stream().filter(EXPIRING::contains).forEach(facts::add);
    }

    void onSearched(SearchProgress result) {
        searched = Optional.of(result);
        facts.addAll(Requests.facts(result));
        topics.addAll(Previews.topicsOf(result.found()));
    }

    /** Each broker examines the transaction again before its step, and adds to the facts for the next one. */
    void onStep(EndPreview before) {
        facts.addAll(Requests.facts(before.facts()));
        abortedIn.addAll(before.abortedIn());
    }

    void add(Fact fact) {
        facts.add(fact);
    }

    Set<Fact> facts() {
        return Fact.union(facts, previewed);
    }

    Ruling ruling() {
        return Ruling.of(facts(), cleanUp);
    }

    /** What the evidence says, whatever the operator has accepted. */
    Ruling plainRuling() {
        Set<Fact> plain = EnumSet.noneOf(Fact.class);
        plain.addAll(facts());
        plain.remove(Fact.LOSS_ACCEPTED);
        return Ruling.of(plain, cleanUp);
    }

    Previews previews() {
        return previews;
    }

    boolean isSearched() {
        return searched.isPresent();
    }

    /** Also those in which only the search has found the transaction, or its marker. */
    List<Participant> participants() {
        return Previews.byName(Stream.concat(
                previews.participants().stream(), searched.stream().flatMap(result -> result.found().stream())));
    }

    List<Participant> abortedIn() {
        return Previews.byName(Stream.concat(previews.all(EndPreview::abortedIn).stream(), abortedIn.stream()));
    }

    Optional<EndReport.Stopped> stopped() {
        return stopped;
    }

    void onStoppedRecovery(EndReport.Stopped recovery) {
        stopped = Optional.of(recovery);
    }

    /** Whether a broker has carried out a step of the end, or may have. */
    boolean hasBegun() {
        return hasBegun;
    }

    void setBegun(boolean mayHave) {
        hasBegun = mayHave;
    }

    /** Whether the command is still working on it. */
    boolean isActive() {
        return verdict.isEmpty();
    }

    Verdict verdict() {
        return verdict.orElseThrow();
    }

    void conclude(Verdict last) {
        verdict = Optional.of(last);
    }

    void reopen() {
        verdict = Optional.empty();
    }

    /** Only the first failure counts. */
    void fail(String error) {
        if (isActive()) {
            conclude(
                    hasBegun
                            ? Verdict.of(
                                    Verdict.State.FAILED,
                                    "Transaction " + id + " may have ended only in part. " + error)
                            : Verdict.of(Verdict.State.REFUSED, "Nothing was ended. " + error));
        }
    }
}
