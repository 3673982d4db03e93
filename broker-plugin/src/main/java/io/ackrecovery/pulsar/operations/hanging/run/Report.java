package io.ackrecovery.pulsar.operations.hanging.run;

import static io.ackrecovery.store.internal.Decision.ABORT;
import static io.ackrecovery.store.internal.Decision.COMMIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import io.ackrecovery.pulsar.operations.advice.RulingViews;
import io.ackrecovery.pulsar.operations.hanging.run.Verdict.State;
import io.ackrecovery.store.internal.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the result of a command into words: a pure function.
 *
 * @param cases all concluded
 * @param unloaded a sentence for each topic that may hold more transactions, and could not be loaded
 * @param agreement empty if the command has not got as far as a preview
 * @param error why the command has stopped early
 */
record Report(
        Judge judge,
        List<Case> cases,
        Listing listing,
        List<String> unloaded,
        Optional<SearchProgress> search,
        Optional<String> agreement,
        Optional<String> error) {

    private static final String CHANGED = "Nothing was ended, because the preview has changed.";

    static String describe(SearchProgress search) {
        return "Searched " + search.searchedLogs() + " of " + search.logs() + " logs, " + search.entries() + " entries";
    }

    /** Changes with anything that an operator would weigh, but not with the end that is then chosen. */
    static String agreement(List<Case> examined) {
        Hasher hash = Hashing.sha256().newHasher();
        for (Case each : examined) {
            Ruling ruling = each.plainRuling();
            List<Object> shown = List.of(
                    each.id,
                    ruling.outcome(),
                    ruling.proven(),
                    EndAdvice.of(ruling).explanation(),
                    each.participants().stream()
                            .map(one -> Judge.nameOf(one) + one.cannotEnd())
                            .sorted()
                            .toList(),
                    each.previews().all(EndPreview::notRecovered).size());
            hash.putString(shown.toString(), UTF_8);
        }
        return hash.hash().toString();
    }

    static boolean hasChanged(EndCommand command, Optional<String> agreement) {
        return command.agreement() != null
                && agreement.filter(now -> !now.equals(command.agreement())).isPresent();
    }

    EndReport of(String id, String broker) {
        boolean hasChanged = hasChanged(command(), agreement);
        return new EndReport(
                id,
                broker,
                true,
                hasChanged ? CHANGED : judge.isAlone() ? cases.get(0).verdict().message() : summary(),
                hasChanged || hasFailed(),
                agreement.orElse(null),
                search.orElse(null),
                cases.stream().map(Report::row).toList(),
                paragraphs(),
                judge.isAlone() ? detail(cases.get(0)) : null);
    }

    private EndCommand command() {
        return judge.command();
    }

    private List<String> gaps() {
        return Stream.concat(listing.gaps().stream(), unloaded.stream()).toList();
    }

    private boolean hasFailed() {
        boolean mayHaveMissedSome = command().allDecided()
                && (cases.isEmpty()
                        ? !gaps().isEmpty()
                        : command().confirmed()
                                && (listing.isCut()
                                        || !unloaded.isEmpty()
                                        || !listing.silentCoordinators().isEmpty()));
        return error.isPresent()
                || mayHaveMissedSome
                || ((command().confirmed() || judge.isAlone())
                        && cases.stream()
                                .anyMatch(each -> each.verdict().state().isFailure()));
    }

    private String summary() {
        if (cases.isEmpty()) {
            return error.map(why -> "Nothing was ended. " + why)
                    .orElse(
                            gaps().isEmpty()
                                    ? "No hanging transaction was found in the loaded topics and coordinators."
                                    : "For some transactions, it is not known whether they hang.");
        }
        Map<String, Long> counts = cases.stream()
                .collect(Collectors.groupingBy(each -> label(each.verdict()), TreeMap::new, Collectors.counting()));
        return cases.size() + (cases.size() == 1 ? " transaction: " : " transactions: ")
                + counts.entrySet().stream()
                        .map(each -> each.getValue() + " " + each.getKey())
                        .collect(Collectors.joining(", "))
                + "."
                + error.map(why -> " The command has stopped, and may be repeated. " + why)
                        .orElse("");
    }

    private static String label(Verdict verdict) {
        return switch (verdict.state()) {
            case OPEN -> verdict.end().map(end -> "to " + end).orElse("open");
            case UNDECIDED -> "undecided";
            case COORDINATOR_UNLOADED -> "without a loaded coordinator";
            case NOT_OPEN -> "no longer open";
            case OBSTRUCTED -> "obstructed";
            case REFUSED -> "refused";
            case ENDED -> Judge.participle(verdict.end().orElseThrow());
            case ENDED_IN_PART -> "committed only in part";
            case FAILED -> "not finished";
        };
    }

    private static EndReport.Row row(Case found) {
        Verdict verdict = found.verdict();
        List<Participant> all = found.previews().participants();
        String holds = all.stream()
                .filter(Participant::holds)
                .findFirst()
                .or(() -> all.stream().findFirst())
                .map(first -> Advice.nameOf(first.topic(), first.subscription())
                        + (all.size() > 1 ? " and " + (all.size() - 1) + " more" : ""))
                .orElse("");
        return new EndReport.Row(
                found.id.toString(),
                TermNames.of(verdict.state()),
                verdict.end().map(Decision::toString).orElse(null),
                label(verdict),
                holds,
                reason(found).replace("Transaction " + found.id, "It").replace("transaction " + found.id, "it"));
    }

    private static String reason(Case found) {
        Verdict verdict = found.verdict();
        Ruling ruling = found.ruling();
        EndAdvice advice = EndAdvice.of(ruling);
        Stream<String> sentences = switch (verdict.state()) {
            case OPEN, UNDECIDED ->
                Stream.of(
                                Stream.of("Decision: " + ruling.outcome() + ". Evidence: " + ruling.reason() + "."),
                                advice.notes().stream(),
                                verdict.end().map(advice::effect).stream(),
                                verdict.state() == State.UNDECIDED
                                        ? Stream.of("Check it in the application. " + Advice.more(advice.section()))
                                        : Stream.<String>empty())
                        .flatMap(texts -> texts);
            default -> Stream.concat(Stream.of(verdict.message()), whatIsLeft(found).stream());
        };
        return sentences.collect(Collectors.joining(" "));
    }

    /** Where the result of an end differs from what its name promises. */
    private static List<String> whatIsLeft(Case found) {
        Verdict verdict = found.verdict();
        if (!verdict.state().hasEnded()) {
            return List.of();
        }
        Ruling ruling = found.ruling();
        Decision end = verdict.end().orElseThrow();
        List<String> left = new ArrayList<>();
        if (verdict.state() == State.ENDED_IN_PART
                || ruling.facts().has(Fact.TERMINATED)
                || (end == COMMIT ? releases(ruling) : ruling.facts().has(Fact.MESSAGES_WITHOUT_ID))) {
            left.add(EndAdvice.of(ruling).effect(end));
        }
        // Only the command's own search may have shown this, after the cautions were read.
        if (end == COMMIT
                && ruling.facts().has(Fact.ENTRIES_LOST)
                && ruling.facts().has(Fact.ACKS_OPEN)
                && !releases(ruling)) {
            left.add("Its inputs are acknowledged, although lost entries may include its results:"
                    + " see docs/applications.md#redo-lost-results.");
        }
        if (ruling.facts().isIncomplete()) {
            left.add("Topics that are not loaded may still hold it: bin/ack-recovery audit reads them.");
        }
        return left;
    }

    /** Whether a commit releases acknowledgements that are open. */
    private static boolean releases(Ruling ruling) {
        return ruling.end(COMMIT).acknowledgements() == ABORT && ruling.facts().has(Fact.ACKS_OPEN, Fact.ACKS_LATE);
    }

    /** The ruling of a single transaction has the cautions for before its end. */
    private List<Paragraph> paragraphs() {
        Stream<String> notes = judge.isAlone()
                ? whatIsLeft(cases.get(0)).stream()
                : command().allDecided() ? Stream.concat(gaps().stream(), Stream.of(scope())) : Stream.empty();
        List<Caution> cautions = cases.stream()
                .filter(each -> !judge.isAlone() || isOver(each.verdict()))
                .flatMap(Report::cautions)
                .distinct()
                .sorted()
                .toList();
        return Stream.concat(notes.map(Paragraph::note), AdviceViews.paragraphs(cautions).stream())
                .toList();
    }

    private String scope() {
        return search.filter(last -> last.unreadable().isEmpty()).isPresent()
                ? "Not examined: scalable topics."
                : "Not examined: scalable topics, and what is not loaded. bin/ack-recovery audit reads the latter.";
    }

    private static boolean isOver(Verdict verdict) {
        return verdict.state().hasEnded() || verdict.state() == State.NOT_OPEN;
    }

    private static Stream<Caution> cautions(Case found) {
        Verdict verdict = found.verdict();
        EndAdvice advice = EndAdvice.of(found.ruling());
        return verdict.end().map(end -> advice.cautions(List.of(end))).orElseGet(advice::cautions).stream()
                .filter(caution -> caution.lasts() || !isOver(verdict));
    }

    private EndReport.Detail detail(Case found) {
        Previews previews = found.previews();
        boolean isRuled = !previews.parts().isEmpty() && !previews.isCoordinatorUnloaded() && !isOver(found.verdict());
        boolean hasChoice = isRuled && agreement.isPresent() && previews.hasAnswerOfCoordinator() && previews.hasWork();
        return new EndReport.Detail(
                isRuled ? RulingViews.of(found.ruling()) : null,
                Previews.byName(
                        Stream.concat(found.participants().stream(), previews.all(EndPreview::notRecovered).stream())),
                notes(found),
                previews.firstMessage().orElse(null),
                hasChoice
                        ? Stream.of(COMMIT, ABORT)
                                .map(end -> choice(found, end))
                                .toList()
                        : List.of(),
                found.stopped().orElse(null),
                previews.answers().toList());
    }

    private static List<String> notes(Case found) {
        Previews previews = found.previews();
        return Stream.of(
                        found.abortedIn().stream().map(each -> "It was aborted in " + Judge.nameOf(each)),
                        previews.all(EndPreview::missingTopics).stream().map(topic -> "There is no topic " + topic),
                        previews.all(EndPreview::obstacles).stream().map(why -> "It cannot end now: " + why),
                        previews.answers()
                                .filter(answer -> answer.coordinator().equals("not_known"))
                                .flatMap(answer ->
                                        answer.notes().stream().map(note -> "Broker " + answer.broker() + ": " + note)))
                .flatMap(notes -> notes)
                .distinct()
                .toList();
    }

    private EndReport.Choice choice(Case found, Decision end) {
        Ruling ruling = found.ruling();
        Optional<String> hindrance = judge.hindrance(found, end).map(Verdict::message);
        List<Participant> leftOut = found.previews().participants().stream()
                .filter(Participant::cannotEnd)
                .toList();
        List<Participant> notRecovered = found.previews().all(EndPreview::notRecovered);
        List<String> risks = new ArrayList<>();
        if (end == COMMIT && ruling.idMayBeReused()) {
            risks.add("If a client from another Pulsar cluster has sent the open messages, they are delivered although"
                    + " they may never have been committed.");
        }
        if (!leftOut.isEmpty()) {
            risks.add("It ends without what is deleted or terminated: " + Judge.namesOf(leftOut) + ".");
        }
        if (!notRecovered.isEmpty()) {
            risks.add("It ends only in part, and may stay open in " + Judge.namesOf(notRecovered)
                    + ". End it again after their recovery.");
        }
        return new EndReport.Choice(
                end.toString(),
                ruling.offers(end),
                end == COMMIT && releases(ruling),
                hindrance.or(() -> judge.ruledOut(found, end)).orElse(null),
                risks,
                hindrance.isPresent()
                        ? null
                        : EndAdvice.of(ruling).costOfAcceptingLoss(end).orElse(null));
    }
}
