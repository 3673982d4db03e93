package io.ackrecovery.pulsar.operations.hanging.run;

import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.run.Verdict.State;
import io.ackrecovery.store.internal.Decision;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Applies the {@link Ruling} to what all brokers have said: pure functions, for both the preview and the end. */
record Judge(EndCommand command) {

    boolean isAlone() {
        return command.transactions().stream().distinct().count() == 1;
    }

    Optional<Decision> asked() {
        return Optional.ofNullable(command.decision()).map(Requests::decision);
    }

    boolean needsSearch(Case found) {
        Ruling ruling = found.ruling();
        // A transaction that no loaded topic holds can be open in any other.
        boolean couldChange = ruling.needsSearch() || (ruling.facts().isIncomplete() && !ruling.isOpen());
        return !found.isSearched() && (command.search() || (couldChange && !command.acceptLoss()));
    }

    /** Only a transaction that this calls {@link State#OPEN} may be ended. */
    Verdict before(Case found) {
        Previews previews = found.previews();
        String name = "transaction " + found.id;
        if (previews.isCoordinatorUnloaded() && !command.confirmed()) {
            return new Verdict(
                    State.COORDINATOR_UNLOADED,
                    asked(),
                    "Its coordinator is not loaded, so its decision is not known. When the command loads it, Pulsar aborts"
                            + " all its transactions that have timed out.");
        }
        if (!previews.hasAnswerOfCoordinator()) {
            return Verdict.of(State.REFUSED, "It is not known whether the coordinator is still running " + name);
        }
        Ruling ruling = found.ruling();
        Optional<Decision> end = command.allDecided() ? ruling.proven() : asked();
        // The preview of one transaction shows what each end lacks, and fails only for an end against the evidence.
        boolean isChecked = command.confirmed() || !isAlone();
        Optional<String> ruledOut = end.filter(
                        wanted -> isChecked || ruling.decision().orElse(wanted) != wanted)
                .flatMap(wanted -> ruledOut(found, wanted));
        if (ruledOut.isPresent()) {
            return new Verdict(State.REFUSED, end, ruledOut.get());
        }
        if (!previews.hasWork()) {
            return withoutWork(found);
        }
        if (end.isEmpty() && command.allDecided()) {
            return Verdict.of(State.UNDECIDED, "");
        }
        return end.filter(any -> isChecked)
                .flatMap(wanted -> hindrance(found, wanted))
                .orElseGet(() -> new Verdict(State.OPEN, end, ""));
    }

    Optional<String> ruledOut(Case found, Decision end) {
        return found.ruling().end(end).refusal().map(why -> "Cannot " + end + " transaction " + found.id + ": " + why);
    }

    /** What keeps the brokers from carrying out an end that the evidence allows. */
    Optional<Verdict> hindrance(Case found, Decision end) {
        Previews previews = found.previews();
        Optional<String> obstacle = previews.all(EndPreview::obstacles).stream().findFirst();
        if (obstacle.isPresent()) {
            String later = isAlone() || command.confirmed() ? "" : ". It is examined again when the others have ended";
            return Optional.of(
                    new Verdict(State.OBSTRUCTED, Optional.of(end), "Nothing was ended: " + obstacle.get() + later));
        }
        Optional<String> lacking = previews.participants().stream()
                .filter(each -> each.cannotEnd() && !command.giveUp())
                .findFirst()
                .map(each ->
                        "Nothing was ended: " + nameOf(each) + (each.deleted() ? " " + each.state() : " is terminated")
                                + "; use --give-up to end it without this topic");
        // A coordinator ends the subscriptions in the same request as the topics.
        boolean mustWait = end == COMMIT && previews.hasCoordinator() && previews.commitMustWait();
        return lacking.or(() -> mustWait ? Optional.of(notRecovered(found)) : Optional.empty())
                .map(why -> new Verdict(State.REFUSED, Optional.of(end), why));
    }

    private Verdict withoutWork(Case found) {
        Previews previews = found.previews();
        if (!previews.all(EndPreview::notRecovered).isEmpty()) {
            return Verdict.of(State.REFUSED, notRecovered(found));
        }
        Ruling ruling = found.ruling();
        if (!command.allDecided()
                && ruling.decision().isEmpty()
                && previews.all(EndPreview::examinedTopics).isEmpty()) {
            return Verdict.of(
                    State.REFUSED,
                    "Transaction " + found.id + " is not in doubt, and not open in a loaded topic; "
                            + (ruling.facts().has(Fact.SEARCHED_ALL)
                                    ? "check its id"
                                    : "name its topics with --topics"));
        }
        String how = ruling.outcome() == Ruling.Outcome.CONFLICT
                ? " It is committed only in part: " + ruling.reason() + "."
                : ruling.decision()
                        .map(end -> " It is " + participle(end) + ".")
                        .orElse("");
        return new Verdict(
                State.NOT_OPEN,
                ruling.decision(),
                "Transaction " + found.id + " is no longer open in a loaded topic or in its coordinator." + how);
    }

    /** After the last step that the brokers could take. */
    Verdict after(Case ended, Decision end) {
        Ruling ruling = ended.ruling();
        if (!ended.previews().all(EndPreview::notRecovered).isEmpty()) {
            return new Verdict(State.FAILED, Optional.of(end), notRecovered(ended));
        }
        if (ruling.outcome() == Ruling.Outcome.CONFLICT) {
            List<Participant> aborted = ended.abortedIn();
            return new Verdict(
                    State.ENDED_IN_PART,
                    Optional.of(end),
                    "Transaction " + ended.id + " has ended, and is committed only in part: " + ruling.reason()
                            + (aborted.isEmpty() ? "" : ". It was aborted in " + namesOf(aborted)));
        }
        return new Verdict(
                State.ENDED,
                Optional.of(end),
                "Transaction " + ended.id + " is " + participle(end)
                        + (ruling.facts().has(Fact.TERMINATED) ? " without its terminated topics" : "")
                        + (EndAdvice.of(ruling).unexamined().isPresent() ? " where it was found." : "."));
    }

    private static String notRecovered(Case found) {
        return "Transaction " + found.id + " may still be open in what is not recovered: "
                + namesOf(found.previews().all(EndPreview::notRecovered)) + "; repeat the command after the recovery";
    }

    static String participle(Decision end) {
        return end == COMMIT ? "committed" : "aborted";
    }

    static String namesOf(List<Participant> participants) {
        return participants.stream().map(Judge::nameOf).distinct().collect(Collectors.joining(", "));
    }

    static String nameOf(Participant participant) {
        return (participant.subscription() == null ? "" : "subscription " + participant.subscription() + " of ")
                + participant.topic();
    }
}
