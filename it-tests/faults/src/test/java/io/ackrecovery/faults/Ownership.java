package io.ackrecovery.faults;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which broker loaded a topic and which accepted its consumers, according to their logs. */
final class Ownership {

    private static final Pattern LOADED = Pattern.compile("public/default/persistent/([\\w-]+)");
    /** The order of topic and subscription depends on the Pulsar line. */
    private static final Pattern SUBSCRIBED =
            Pattern.compile("^(?=.*(persistent://[\\w/-]+))(?=.*(?: / |subscription=)([\\w-]+))");

    /**
     * @param at milliseconds since 1970
     * @param name the topic that was loaded, or the subscription that got a consumer
     */
    private record Step(long at, String broker, String topic, String name) {}

    private final List<Step> steps = new ArrayList<>();

    void read(String broker, String line) {
        if (line.contains("Successfully initialize managed ledger")) {
            Matcher found = LOADED.matcher(line);
            if (found.find()) {
                String topic = "persistent://public/default/" + found.group(1);
                steps.add(new Step(KnownDefects.timeOf(line), broker, topic, topic));
            }
        } else if (line.contains("Created subscription on topic")) {
            Matcher found = SUBSCRIBED.matcher(line);
            if (found.find()) {
                String topic = found.group(1);
                steps.add(
                        new Step(KnownDefects.timeOf(line), broker, topic, Event.subscription(topic, found.group(2))));
            }
        }
    }

    /** Whether the consumer of that time was accepted by a broker after another one had taken over the topic. */
    boolean isServedByFormerOwner(String subscription, long at) {
        return last(subscription, at)
                .flatMap(consumer -> last(consumer.topic(), consumer.at())
                        .filter(load -> !load.broker().equals(consumer.broker())))
                .isPresent();
    }

    private Optional<Step> last(String name, long before) {
        return steps.stream()
                .filter(step -> step.name().equals(name) && step.at() <= before)
                .max(Comparator.comparingLong(Step::at));
    }
}
