package io.ackrecovery.faults;

import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which broker loaded a topic and which accepted its consumers, according to their logs. These have no date, so a run must be shorter than a day. */
final class Ownership {

    private static final String START = "^(\\d\\d:\\d\\d:\\d\\d\\.\\d{3}) ";
    private static final Pattern LOADED = Pattern.compile(START + ".*public/default/persistent/([\\w-]+)");
    /** The order of topic and subscription depends on the Pulsar line. */
    private static final Pattern SUBSCRIBED =
            Pattern.compile(START + "(?=.*(persistent://[\\w/-]+))(?=.*(?: / |subscription=)([\\w-]+))");

    /** @param name the topic that was loaded, or the subscription that got a consumer */
    private record Step(LocalTime at, String broker, String topic, String name) {}

    private final List<Step> steps = new ArrayList<>();

    void read(String broker, String line) {
        if (line.contains("Successfully initialize managed ledger")) {
            Matcher found = LOADED.matcher(line);
            if (found.find()) {
                String topic = "persistent://public/default/" + found.group(2);
                steps.add(new Step(LocalTime.parse(found.group(1)), broker, topic, topic));
            }
        } else if (line.contains("Created subscription on topic")) {
            Matcher found = SUBSCRIBED.matcher(line);
            if (found.find()) {
                String topic = found.group(2);
                steps.add(new Step(
                        LocalTime.parse(found.group(1)), broker, topic, Event.subscription(topic, found.group(3))));
            }
        }
    }

    /** Whether the consumer of that time was accepted by a broker after another one had taken over the topic. */
    boolean isServedByFormerOwner(String subscription, LocalTime at) {
        return last(subscription, at)
                .flatMap(consumer -> last(consumer.topic(), consumer.at())
                        .filter(load -> !load.broker().equals(consumer.broker())))
                .isPresent();
    }

    private Optional<Step> last(String name, LocalTime before) {
        return steps.stream()
                .filter(step -> step.name().equals(name))
                .min(Comparator.comparing(step -> age(step, before)));
    }

    private static Duration age(Step step, LocalTime now) {
        Duration age = Duration.between(step.at(), now);
        return age.isNegative() ? age.plusDays(1) : age;
    }
}
