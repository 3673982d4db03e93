package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.common.naming.TopicName;

/** What all brokers say about one transaction. Each sees only what its own topics and coordinators have recorded. */
record Previews(List<Part> parts) {

    static final Previews NONE = new Previews(List.of());

    /** The answer of one broker for some of the topics. */
    record Part(String broker, List<String> topics, EndPreview answer) {

        boolean hasCoordinator() {
            return answer.coordinator().equals("here");
        }

        boolean hasWork() {
            return hasCoordinator() || !answer.participants().isEmpty();
        }

        boolean hasSeenMoreThan(EndPreview later) {
            return !later.examinedTopics().equals(answer.examinedTopics())
                    || later.notRecovered().size() > answer.notRecovered().size();
        }
    }

    /** The elements of a list that each answer has. */
    <T> List<T> all(Function<EndPreview, List<T>> field) {
        return answers()
                .flatMap(answer -> field.apply(answer).stream())
                .distinct()
                .toList();
    }

    Stream<EndPreview> answers() {
        return parts.stream().map(Part::answer);
    }

    Set<Fact> facts() {
        return Requests.facts(all(EndPreview::facts), all(EndPreview::hints));
    }

    List<Participant> participants() {
        return byName(all(EndPreview::participants).stream());
    }

    /** Several brokers can list a participant. Its own one knows what it holds. */
    static List<Participant> byName(Stream<Participant> participants) {
        Map<List<String>, Participant> byName = new LinkedHashMap<>();
        participants.forEach(each ->
                byName.merge(nameOf(each), each, (first, second) -> second.holds() && !first.holds() ? second : first));
        return List.copyOf(byName.values());
    }

    private static List<String> nameOf(Participant participant) {
        return Arrays.asList(participant.topic(), participant.subscription());
    }

    /** Those that can be loaded. */
    static List<String> topicsOf(List<Participant> participants) {
        return participants.stream()
                .filter(each -> !each.deleted() && TopicName.isValid(each.topic()))
                .map(Participant::topic)
                .toList();
    }

    /** The participants about which the broker of the coordinator knows nothing. */
    List<Participant> unlisted() {
        Set<List<String>> listed = parts.stream()
                .filter(Part::hasCoordinator)
                .flatMap(part -> part.answer().participants().stream())
                .map(Previews::nameOf)
                .collect(Collectors.toSet());
        return participants().stream()
                .filter(each -> !listed.contains(nameOf(each)))
                .map(each -> new Participant(each.topic(), each.subscription(), "holds it", false))
                .toList();
    }

    /** No input is acknowledged before all results are committed. */
    boolean commitMustWait() {
        return all(EndPreview::notRecovered).stream().anyMatch(each -> each.subscription() == null);
    }

    boolean hasCoordinator() {
        return parts.stream().anyMatch(Part::hasCoordinator);
    }

    boolean hasAnswerOfCoordinator() {
        return hasCoordinator() || answers().anyMatch(each -> each.coordinator().equals("forgotten"));
    }

    boolean isCoordinatorUnloaded() {
        return answers().anyMatch(EndPreview::coordinatorUnloaded);
    }

    boolean hasWork() {
        return parts.stream().anyMatch(Part::hasWork);
    }

    Optional<FirstMessage> firstMessage() {
        return answers()
                .flatMap(each -> Stream.ofNullable(each.firstMessage()))
                .max(Comparator.comparingLong(FirstMessage::ageInMillis));
    }
}
