package io.ackrecovery.pulsar.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscriptionNameTest {
    private static final String NAMESPACE = "persistent://my-tenant/my-namespace/";

    @ParameterizedTest
    @CsvSource({
        "orders, eu-billing, orders-eu, billing",
        "orders-partition-0, 1-billing, orders-partition-0-1, billing",
        "orders, billing-.., orders-billing, ..",
        ".-orders, billing, ., orders-billing",
        "orders, eu-my sub/1, orders-eu, my sub/1"
    })
    void namesWithTheSameLogFindEachOther(String topic, String subscription, String otherTopic, String otherName) {
        SubscriptionName one = new SubscriptionName(NAMESPACE + topic, subscription);
        SubscriptionName other = new SubscriptionName(NAMESPACE + otherTopic, otherName);

        assertThat(one.log()).isEqualTo(other.log());
        assertThat(one.withSameLog()).contains(other).doesNotContain(one);
        assertThat(other.withSameLog()).contains(one);
    }

    @ParameterizedTest
    @CsvSource({"orders, billing", "-orders, billing-", "orders-100%, billing"})
    void namesThatCannotExistAreLeftOut(String topic, String subscription) {
        assertThat(new SubscriptionName(NAMESPACE + topic, subscription).withSameLog())
                .isEmpty();
    }
}
