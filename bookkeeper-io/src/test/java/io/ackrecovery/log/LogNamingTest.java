package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code io.ackrecovery.lines.subscriptions.SubscriptionNamesIT} compares random names with the naming of each Pulsar line. */
class LogNamingTest {

    @ParameterizedTest
    @CsvSource({
        "PLAIN, slash, eu/billing, public/default/slash-eu/persistent/billing",
        "PLAIN, slash, a/b/c, public/default/slash-a/persistent/b%2Fc",
        "PLAIN, slash, eu/, public/default/slash-eu/persistent/",
        "PLAIN, t/n/o, 100%, t/n/persistent/o-100%25",
        "PLAIN, persistent://t/cluster/n/o, s, t/cluster/n/persistent/o-s",
        "PLAIN, dots, .., public/default/persistent/dots-..",
        "ENCODED, dot, ., public/default/persistent/dot-.",
        "ENCODED, .., b, public/default/persistent/..-b",
        "ENCODED, slash, eu/billing, public/default/persistent/slash-eu%252Fbilling",
        "ENCODED, colon, eu:billing, public/default/persistent/colon-eu%253Abilling",
        "ENCODED, persistent://t-1/n-1/my topic, my sub, t-1/n-1/persistent/my+topic-my%2Bsub"
    })
    void mapsBothWays(LogNaming naming, String topic, String subscription, String log) {
        assertThat(naming.log(topic, subscription)).isEqualTo(log + LogNaming.SUFFIX);
        assertThat(naming.owners(log + LogNaming.SUFFIX))
                .containsExactly(new LogNaming.Owner(TopicNames.fullName(topic), subscription));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a-b", "t/n/persistent/a-%", "t/n/persistent/ab", "t/n/other/a-b", "t/n/persistent/a-"})
    void otherNamesHaveNoOwner(String name) {
        assertThat(LogNaming.possibleOwners(name + LogNaming.SUFFIX)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "n/o", "t//o", "t/n/", "t/n/persistent/o", "persistent://o", "non-persistent://t/n/o"})
    void rejectsWhatIsNoPersistentTopic(String topic) {
        assertThatThrownBy(() -> TopicNames.fullName(topic)).isInstanceOf(IllegalArgumentException.class);
    }
}
