package io.ackrecovery.pulsar.operations.hanging.run;

import static io.ackrecovery.store.internal.Decision.COMMIT;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.run.Previews.Part;
import io.ackrecovery.store.internal.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The requests that examine and end transactions on all brokers, and their order. Blocking. A transaction whose step
 * fails gets no further ones, and holds up no other.
 *
 * @param partitions of a topic; empty unless it is partitioned
 * @param isAlone see {@link AllBrokers#send}
 */
record Protocol(AllBrokers brokers, Function<String, List<String>> partitions, boolean isAlone) {

    /** Half of what a broker of 3.0 accepts by default. */
    private static final int MAX_TOPIC_BYTES = 4096;

    private record Piece(Case of, List<String> topics) {}

    private record Task(Case of, Part part, EndStep step) {}

    /** A participant in which the transaction is no longer open may have the only record of its commit. */
    void examine(List<Case> cases) {
        preview(active(cases));
        preview(active(cases).stream().filter(this::addTopics).toList());
    }

    /** Adds the topics of the participants, and partitions in place of their topic. Returns whether that changed any. */
    private boolean addTopics(Case found) {
        Set<String> before = Set.copyOf(found.topics);
        found.topics.addAll(Previews.topicsOf(found.previews().participants()));
        for (String missing : found.previews().all(EndPreview::missingTopics)) {
            List<String> parts = partitions.apply(missing);
            if (!parts.isEmpty()) {
                found.topics.remove(missing);
                found.topics.addAll(parts);
            }
        }
        return !found.topics.equals(before);
    }

    /** Loads the topics of the transactions, and ends nothing. */
    void preview(List<Case> cases) {
        if (cases.isEmpty()) {
            return;
        }
        List<Piece> pieces = cases.stream()
                .flatMap(each -> perRequest(each.topics).stream().map(topics -> new Piece(each, topics)))
                .toList();
        List<EndStep> steps = pieces.stream()
                .map(piece -> new EndStep(
                        piece.of().id.toString(),
                        null,
                        false,
                        new TransactionRequest(piece.topics(), List.of(), false, List.of(), false)))
                .toList();
        Map<Case, List<Part>> parts = new LinkedHashMap<>();
        brokers.send(brokers.ids().stream().collect(Collectors.toMap(id -> id, id -> steps)), isAlone)
                .forEach((broker, results) -> {
                    for (int i = 0; i < pieces.size(); i++) {
                        Piece piece = pieces.get(i);
                        EndPreview answer = results.get(i).preview();
                        if (answer == null) {
                            piece.of().fail(describe(broker, results.get(i)));
                        } else {
                            parts.computeIfAbsent(piece.of(), first -> new ArrayList<>())
                                    .add(new Part(broker, piece.topics(), answer));
                        }
                    }
                });
        active(cases).forEach(each -> onPreviews(each, new Previews(Objects.requireNonNull(parts.get(each)))));
    }

    private static void onPreviews(Case found, Previews previews) {
        found.onPreviews(previews);
        Set<String> unseen = new TreeSet<>(found.topics);
        previews.all(EndPreview::examinedTopics).forEach(unseen::remove);
        previews.all(EndPreview::missingTopics).forEach(unseen::remove);
        if (!unseen.isEmpty()) {
            found.conclude(Verdict.of(
                    Verdict.State.REFUSED,
                    "Nothing was ended, because no broker has examined " + String.join(", ", unseen)));
        }
    }

    /** At least one list. */
    private List<List<String>> perRequest(Collection<String> topics) {
        List<List<String>> requests = new ArrayList<>(List.of(new ArrayList<>()));
        int bytes = 0;
        for (String topic : topics) {
            if (bytes > Math.min(MAX_TOPIC_BYTES, brokers.maxBodyBytes() / 2)) {
                requests.add(new ArrayList<>());
                bytes = 0;
            }
            requests.get(requests.size() - 1).add(topic);
            bytes += Json.bytes(topic).length + 1;
        }
        return requests;
    }

    /** An interrupted commit must not leave an input acknowledged without its result, so all messages go first. */
    void end(Map<Case, Decision> ends, boolean giveUp) {
        Round messages = new Round(ends, giveUp, true);
        messages.run(each -> ends.get(each) == COMMIT);
        Round rest = new Round(ends, giveUp, false);
        rest.run(each -> ends.get(each) != COMMIT || !each.previews().commitMustWait());
    }

    private final class Round {

        private final Map<Case, Decision> ends;
        private final boolean giveUp;
        private final boolean messagesOnly;

        Round(Map<Case, Decision> ends, boolean giveUp, boolean messagesOnly) {
            this.ends = ends;
            this.giveUp = giveUp;
            this.messagesOnly = messagesOnly;
        }

        /** First the broker of each coordinator, for which the others wait. Those follow one after the other. */
        void run(Predicate<Case> takesPart) {
            List<Case> cases = ends.keySet().stream().filter(takesPart).toList();
            send(cases, part -> part.answer().ownsCoordinator());
            Set<String> all = cases.stream()
                    .flatMap(each -> each.previews().parts().stream())
                    .map(Part::broker)
                    .collect(Collectors.toCollection(TreeSet::new));
            for (String broker : all) {
                send(
                        cases,
                        part -> part.broker().equals(broker)
                                && part.hasWork()
                                && !part.answer().ownsCoordinator());
            }
        }

        private void send(List<Case> cases, Predicate<Part> isDue) {
            Map<String, List<Task>> tasks = active(cases).stream()
                    .flatMap(each -> each.previews().parts().stream()
                            .filter(isDue)
                            .map(part -> new Task(each, part, step(each, part))))
                    .collect(Collectors.groupingBy(task -> task.part().broker(), TreeMap::new, Collectors.toList()));
            List<Task> all = tasks.values().stream().flatMap(List::stream).toList();
            Set<Case> untouched =
                    all.stream().map(Task::of).filter(each -> !each.hasBegun()).collect(Collectors.toSet());
            // Before the requests, because one that gets no answer may have been carried out.
            untouched.forEach(each -> each.setBegun(true));
            Map<String, List<EndStep>> steps = new TreeMap<>();
            tasks.forEach((broker, some) ->
                    steps.put(broker, some.stream().map(Task::step).toList()));
            List<EndStep.Result> results = brokers.send(steps, isAlone).values().stream()
                    .flatMap(List::stream)
                    .toList();
            for (int i = 0; i < all.size(); i++) {
                if (results.get(i).status() / 100 != 4) {
                    untouched.remove(all.get(i).of());
                }
            }
            untouched.forEach(each -> each.setBegun(false));
            for (int i = 0; i < all.size(); i++) {
                onResult(all.get(i), results.get(i));
            }
        }

        private EndStep step(Case found, Part part) {
            Previews previews = found.previews();
            boolean followsCoordinator =
                    !part.answer().ownsCoordinator() && previews.answers().anyMatch(EndPreview::ownsCoordinator);
            return new EndStep(
                    found.id.toString(),
                    Objects.requireNonNull(ends.get(found)).toString(),
                    followsCoordinator,
                    new TransactionRequest(
                            part.topics(),
                            part.hasCoordinator() ? previews.unlisted() : List.of(),
                            giveUp,
                            Fact.names(found.facts()),
                            messagesOnly));
        }
    }

    private static void onResult(Task task, EndStep.Result result) {
        EndPreview before = result.preview();
        if (before == null) {
            task.of().fail(describe(task.part().broker(), result));
        } else if (task.part().hasSeenMoreThan(before)) {
            task.of().fail("Topics were unloaded meanwhile; repeat the command");
        } else {
            task.of().onStep(before);
        }
    }

    private static String describe(String broker, EndStep.Result failed) {
        return "Broker " + broker + ": " + failed.error();
    }

    private static List<Case> active(List<Case> cases) {
        return cases.stream().filter(Case::isActive).toList();
    }
}
