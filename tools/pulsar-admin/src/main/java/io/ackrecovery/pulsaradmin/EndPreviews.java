package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** What all brokers say about one transaction. Each sees only what its own topics and coordinators have recorded. */
record EndPreviews(List<Preview> all) {

    /** The answer of one broker for some of the topics. */
    record Preview(String broker, List<String> topics, JsonNode answer) {

        boolean says(String field, String value) {
            return answer.path(field).asText().equals(value);
        }

        boolean hasCoordinator() {
            return says("coordinator", "here");
        }

        boolean ownsCoordinator() {
            return says("ownsCoordinator", "true");
        }

        boolean hasSeenLessThan(Preview earlier) {
            return !answer.path("examinedTopics").equals(earlier.answer.path("examinedTopics"))
                    || answer.path("notRecovered").size()
                            > earlier.answer.path("notRecovered").size();
        }

        boolean hasWork() {
            return hasCoordinator() || !answer.path("participants").isEmpty();
        }
    }

    /** A topic, or one of its subscriptions. */
    record Name(String topic, @Nullable String subscription) {

        static Name of(JsonNode participant) {
            return new Name(
                    participant.path("topic").asText(),
                    participant.path("subscription").textValue());
        }

        @Override
        public String toString() {
            return subscription == null ? topic : "subscription " + subscription + " of " + topic;
        }
    }

    /** The elements of a list that each answer has. */
    List<JsonNode> values(String field) {
        return all.stream()
                .flatMap(each -> StreamSupport.stream(each.answer().path(field).spliterator(), false))
                .distinct()
                .toList();
    }

    List<String> texts(String field) {
        return values(field).stream().map(JsonNode::asText).toList();
    }

    List<Name> names(String field) {
        return values(field).stream().map(Name::of).distinct().toList();
    }

    boolean isCoordinatorUnloaded() {
        return all.stream().anyMatch(each -> each.says("coordinatorUnloaded", "true"));
    }

    /** The topics that exist, or whose subscriptions take part. */
    List<String> topics() {
        return values("participants").stream()
                .filter(each -> !each.path("deleted").asBoolean())
                .map(each -> Name.of(each).topic())
                .toList();
    }

    /** The participants about which the broker of the coordinator knows nothing. */
    List<Name> unlisted() {
        Set<Name> listed = listed();
        return names("participants").stream()
                .filter(name -> !listed.contains(name))
                .toList();
    }

    private Set<Name> listed() {
        return Set.copyOf(
                new EndPreviews(all.stream().filter(Preview::hasCoordinator).toList()).names("participants"));
    }

    /** First the broker of the coordinator, for which the others wait. */
    List<Preview> inOrderOfEnd() {
        return all.stream()
                .filter(each -> each.hasWork() || each.ownsCoordinator())
                .sorted(Comparator.comparing((Preview each) -> !each.ownsCoordinator()))
                .toList();
    }
}
